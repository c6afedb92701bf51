/**
 * The story on the site's first page. It loops through recorded frames, and clicks lead to others; see
 * website/story.py.
 */

/**
 * One picture of the story. Frames refer to each other by name.
 * @typedef {object} StoryFrame
 * @property {Record<string, [role: string, isSold: boolean]>} servers
 * @property {Record<string, number>} terms by server
 * @property {string} caption
 * @property {number} seat the number of the seat that the servers are selling
 * @property {string[]} message its sender, receiver and text, or empty
 * @property {string} next the frame that follows by itself
 * @property {string} crash the frame after a crash of the leader, or "" if nobody leads
 * @property {string} again the first frame of the next round
 * @property {Record<string, string>} picks the frame after a click on a server, if the reader may choose one
 */

const FIRST_FRAME = "sold 0";
const HUE_COUNT = 5; // see site.css
/** The time to read a caption: a fixed part, and a part for each letter. */
const READING_MS = { caption: 1200, letter: 35 };
/** How long a new leader is shown before it crashes. */
const GLANCE_MS = 700;
/** With reduced motion, each frame waits for a click. */
const PREFERS_REDUCED_MOTION = matchMedia("(prefers-reduced-motion: reduce)").matches;

/** @type {Record<string, StoryFrame>} */
const frames = JSON.parse(byId("frames").textContent ?? "");
let frame = frames[FIRST_FRAME];
let isPlaying = false;
let timer = 0;

/**
 * Return an element of the page. Most of them are buttons.
 * @param {string} id
 */
function byId(id) {
  return /** @type {HTMLButtonElement} */ (document.getElementById(id));
}

/**
 * Return the hue of a server's term, as the style sheet names it.
 * @param {string} id
 */
function hueOf(id) {
  return String((frame.terms[id] - 1) % HUE_COUNT);
}

function readingTimeMs() {
  return READING_MS.caption + READING_MS.letter * frame.caption.length;
}

/**
 * @param {string} name
 * @param {{play: boolean}} then whether the next frame follows by itself
 */
function showFrame(name, { play }) {
  frame = frames[name];
  paintServers();
  animateMessage();
  setPlaying(play);
  byId("caption").textContent = frame.caption;
  byId("crash").textContent = frame.crash ? "Crash the leader" : "Crash the next leader";
}

function paintServers() {
  for (const [id, [role, isSold]] of Object.entries(frame.servers)) {
    const server = byId(id);
    const [term, label, seat] = server.querySelectorAll(".term, .role, .slip");
    const canBeChosen = id in frame.picks;
    server.dataset.role = role;
    server.dataset.hue = hueOf(id);
    server.dataset.sold = String(isSold);
    server.disabled = !canBeChosen;
    term.textContent = `term ${frame.terms[id]}`;
    label.textContent = canBeChosen ? "choose me" : role;
    seat.textContent = `Seat ${frame.seat}: ${isSold ? "sold" : "free"}`;
  }
}

/** Let the frame's message travel along the middle of its way, where it covers no server. */
function animateMessage() {
  const [from, to, text = ""] = frame.message;
  const message = byId("message");
  message.hidden = !from;
  message.textContent = text;
  if (!from) return;
  message.dataset.hue = hueOf(from);
  const fractions = PREFERS_REDUCED_MOTION ? [0.5, 0.5] : [0.4, 0.6]; // where it starts and where it ends
  const keyframes = fractions.map((fraction) => positionBetween(byId(from), byId(to), fraction));
  message.animate(keyframes, { duration: readingTimeMs(), fill: "both" });
}

/**
 * @param {HTMLElement} start
 * @param {HTMLElement} end
 * @param {number} fraction
 */
function positionBetween(start, end, fraction) {
  return {
    left: `${start.offsetLeft + fraction * (end.offsetLeft - start.offsetLeft)}px`,
    top: `${start.offsetTop + fraction * (end.offsetTop - start.offsetTop)}px`,
  };
}

/**
 * Let the story go on by itself after this frame, or pause it.
 * @param {boolean} play
 */
function setPlaying(play) {
  isPlaying = play && !PREFERS_REDUCED_MOTION;
  byId("caption").ariaLive = isPlaying ? "off" : "polite";
  byId("pause").textContent = pauseButtonLabel();
  for (const animation of byId("message").getAnimations()) {
    if (isPlaying) animation.play();
    else animation.pause();
  }
  clearTimeout(timer);
  if (isPlaying) timer = setTimeout(() => showFrame(frame.next, { play: true }), readingTimeMs());
}

function pauseButtonLabel() {
  if (PREFERS_REDUCED_MOTION) return "Next";
  return isPlaying ? "Pause" : "Play";
}

function playOrPause() {
  if (isPlaying) setPlaying(false);
  else showFrame(frame.next, { play: true });
}

/**
 * Crash the leader. If nobody leads at the moment, begin the next round and crash its leader.
 * @param {MouseEvent} event
 */
function crashLeader({ detail: clickCount }) {
  if (clickCount > 1) return; // a double click crashes only one
  if (!frame.crash) {
    showFrame(frame.again, { play: false });
    timer = setTimeout(() => showFrame(frame.crash, { play: false }), GLANCE_MS);
    return;
  }
  showFrame(frame.crash, { play: false });
  const usesKeyboard = clickCount === 0;
  const [firstChoice] = Object.keys(frame.picks);
  if (usesKeyboard) byId(firstChoice ?? "crash").focus(); // with no server to choose, the focus stays on this button
}

/** @param {string} id */
function chooseServer(id) {
  byId("pause").focus({ preventScroll: true }); // the server's button is about to be disabled
  showFrame(frame.picks[id], { play: true });
}

byId("crash").onclick = crashLeader;
byId("pause").onclick = playOrPause;
for (const id of Object.keys(frame.servers)) byId(id).onclick = () => chooseServer(id);
showFrame(FIRST_FRAME, { play: true });
