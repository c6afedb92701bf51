// For still_camera.py: a function that adds room below the picture on this page, until the lesson's next text is a
// screen away from what asks for it. `distance` is how far the latest question is above the cell. The result has that
// distance for the next cell.
({ distance, linesOfCode, isAboveText }) => {
  // These are JupyterLab's measures on a laptop, in pixels.
  const SCREEN = innerHeight;
  const LINE_OF_CODE = 17;
  const MARGINS_OF_A_CELL = 30;
  const MARGIN_BELOW = 10;
  const LEAST_ROOM_FOR_WORDS = 60;
  const QUESTIONS = ".rl-strip";

  const ends = [...document.querySelectorAll(QUESTIONS)].map((element) => element.getBoundingClientRect().bottom);
  const questionEndsAt = Math.ceil(Math.max(0, ...ends));
  const height = document.body.offsetHeight;
  const reached = questionEndsAt
    ? height - questionEndsAt + MARGIN_BELOW
    : distance + linesOfCode * LINE_OF_CODE + height + MARGINS_OF_A_CELL;
  if (document.querySelector(".strip-card")) return { height, questionEndsAt, distance: 0 }; // it counts as text
  if (!isAboveText) return { height, questionEndsAt, distance: Math.floor(reached) };

  const missing = Math.max(0, Math.ceil(SCREEN - reached));
  const room = Object.assign(document.createElement("div"), { className: "room", style: `height: ${missing}px` });
  if (missing >= LEAST_ROOM_FOR_WORDS) room.textContent = "Try it before you read on.";
  document.body.append(room);
  return { height: height + missing, questionEndsAt, distance: 0 };
};
