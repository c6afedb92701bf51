// Read a picture as a person would: by its words, shapes and positions. See cluster_picture_page.py.

async function load([pictureCode, tapeCode]) {
  const moduleOf = (code) => import(URL.createObjectURL(new Blob([code], { type: "text/javascript" })));
  Object.assign(window, await moduleOf(pictureCode), await moduleOf(tapeCode));
}

function readSteps(reader, steps, numbers, width) {
  window.clusterPicture?.close();
  window.clusterPicture = new ClusterPicture(() => {});
  const lab = Object.assign(document.createElement("div"), { className: "raft-lab" });
  lab.style.width = `${width}px`;
  lab.append(clusterPicture.element);
  document.body.replaceChildren(lab);
  const tape = new Tape(JSON.parse(steps));
  return numbers.map((number) => {
    clusterPicture.show(momentOf(tape, number));
    return window[reader](clusterPicture.svg);
  });
}

const all = (element, selector) => [...element.querySelectorAll(selector)];
const textOf = (element, selector) => element.querySelector(selector)?.textContent ?? "";
const byKey = (elements, key, read) => Object.fromEntries(elements.map((one) => [one.dataset[key], read(one)]));

// Facts

function facts(picture) {
  return {
    servers: byKey(all(picture, ".rl-server"), "server", (card) => ({
      hat: textOf(card, ".rl-role"),
      crown: card.querySelector(".rl-crown") !== null,
      head: textOf(card, ".rl-server-term"),
      slip: card.querySelector(".rl-slip")?.dataset.text ?? null,
      ticked: card.querySelector(".rl-slip[data-committed]") !== null,
      votes: all(card, ".rl-majority").map(sockets),
    })),
    clients: byKey(all(picture, ".rl-client"), "client", (client) => ({
      tickets: all(client, ".rl-ticket").map((ticket) => ticket.lastElementChild.textContent),
      counts: all(client, ".rl-count").map(count),
    })),
    outlines: byKey(all(picture, ".rl-outline"), "group", serversInside),
    groupCounts: all(picture, ".rl-group-count .rl-count").map(count),
    messages: all(picture, "[data-message]").map(({ dataset }) => [dataset.from, dataset.to, dataset.kind]),
    crossed: all(picture, ".rl-link:has(.rl-cut), .rl-link[data-cut][data-shown]").map(ends),
    wires: all(picture, ".rl-link:has(.rl-wire)").map(ends),
    pieces: piecesOfFloor(picture),
    torn: all(picture, ".rl-torn").length,
    stamp: textOf(picture, ".rl-stamp"),
  };
}

function serversInside(outline) {
  const line = outline.querySelector("path");
  return all(outline.closest("svg"), ".rl-server").filter((card) => {
    const { e: x, f: y } = card.transform.baseVal[0].matrix;
    return line.isPointInFill({ x, y });
  }).map(({ dataset }) => dataset.server).sort();
}

const ends = ({ dataset }) => [dataset.a, dataset.b];

function sockets(row) {
  return {
    filled: all(row, '.rl-socket[data-counts="true"]').map(({ dataset }) => dataset.voter).sort(),
    refused: all(row, ".rl-socket[data-refused]").map(({ dataset }) => dataset.voter),
    all: all(row, ".rl-socket").length,
    need: Number(row.dataset.need),
  };
}

function count(row) {
  return { number: textOf(row, "text"), verdict: textOf(row, ".rl-count-verdict"), ...sockets(row.querySelector(".rl-majority")) };
}

/** Return the servers on each piece of the floor: walk over it from each card, without stepping into the gap. */
function piecesOfFloor(picture) {
  const cards = all(picture, ".rl-server");
  const gap = picture.querySelector(".rl-gap");
  if (!gap) return [cards.map(({ dataset }) => dataset.server).sort()];
  const seats = cards.map((card) => card.transform.baseVal[0].matrix);
  const key = gap.getAttribute("d") + seats.map(({ e, f }) => [e, f]) + cards.map(({ dataset }) => dataset.server);
  if (window.lastFloor?.key === key) return lastFloor.pieces;

  const STEP = 8;
  const floor = picture.querySelector("clipPath path");
  const unvisited = new Set();
  const { width, height } = picture.viewBox.baseVal;
  for (let x = 0; x < width; x += STEP) {
    for (let y = 0; y < height; y += STEP) {
      if (floor.isPointInFill({ x, y }) && !gap.isPointInStroke({ x, y })) unvisited.add(`${x},${y}`);
    }
  }
  const cells = seats.map(({ e, f }) => [e, f].map((length) => Math.round(length / STEP) * STEP).join());
  const pieces = [];
  for (const start of cells) {
    if (!unvisited.delete(start)) continue;
    const piece = new Set([start]);
    for (const cell of piece) {
      const [x, y] = cell.split(",").map(Number);
      for (const next of [[x + STEP, y], [x - STEP, y], [x, y + STEP], [x, y - STEP]].map(String)) {
        if (unvisited.delete(next)) piece.add(next);
      }
    }
    pieces.push(cards.filter((_, index) => piece.has(cells[index])).map(({ dataset }) => dataset.server).sort());
  }
  window.lastFloor = { key, pieces };
  return pieces;
}

// Flaws of the layout

const SOLID = ".rl-card, .rl-token, .rl-ticket, .rl-stamp, .rl-torn, .rl-awning, .rl-crown, .rl-bubble, .rl-thought, " +
  ".rl-seat, .rl-figure [data-face]";
/** The texts in one of these are turned together, so their upright boxes overlap although the letters do not. */
const TURNED = ".rl-ticket, .rl-torn, .rl-server[data-crashed]";
const ROUNDING = 1.5;

function flaws(picture) {
  const edge = picture.getBoundingClientRect();
  const labels = all(picture, "text").filter((text) => text.textContent && text.checkVisibility())
    .map((text) => ({ text, box: lettersOf(text) }));
  const solids = all(picture, SOLID).map((solid) => ({ solid, box: solid.getBoundingClientRect() }));
  const found = [];
  for (const [index, { text, box }] of labels.entries()) {
    const words = `“${text.textContent}”`;
    if (sizeOf(text) < 11.95) found.push(`${words} has ${sizeOf(text).toFixed(1)} px`);
    const isInside = box.left >= edge.left - 1 && box.right <= edge.right + 1 && box.top >= edge.top && box.bottom <= edge.bottom;
    if (!isInside) found.push(`${words} is cut off`);
    for (const other of labels.slice(index + 1)) {
      const areTurnedTogether = text.closest(TURNED)?.contains(other.text);
      const areOnTokens = text.closest(".rl-token") && other.text.closest(".rl-token");
      if (overlap(box, other.box) && !areTurnedTogether && !areOnTokens) found.push(`${words} meets “${other.text.textContent}”`);
    }
    for (const { solid, box: solidBox } of solids) {
      const isInFront = text.compareDocumentPosition(solid) & Node.DOCUMENT_POSITION_FOLLOWING;
      const isInPile = text.closest(".rl-token") && solid.matches(".rl-token");
      const isOwn = text.closest(".rl-server, .rl-ticket")?.contains(solid);
      if (isInFront && !isInPile && !isOwn && overlap(box, solidBox)) {
        found.push(`${words} is under ${solid.getAttribute("class") ?? "a face"}`);
      }
    }
  }
  return found;
}

function sizeOf(text) {
  const { a, b } = text.getScreenCTM();
  return parseFloat(getComputedStyle(text).fontSize) * Math.hypot(a, b);
}

/** Return the box of a text without the empty room above and below its letters. */
function lettersOf(text) {
  const { left, right, top, bottom } = text.getBoundingClientRect();
  const empty = sizeOf(text) * 0.2;
  return { left, right, top: top + empty, bottom: bottom - empty };
}

function overlap(a, b) {
  const across = Math.min(a.right, b.right) - Math.max(a.left, b.left);
  const down = Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top);
  return across > ROUNDING && down > ROUNDING;
}

// Words

function labels(picture) {
  return all(picture, "text").map((text) => text.textContent).filter(Boolean);
}

function cutShort(picture) {
  return labels(picture).filter((words) => words.endsWith("…") && words !== "but…");
}
