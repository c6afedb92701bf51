/** Start the picture's animations, and end them all at once. Asking the browser for them would cost a new layout. */

const EASING = "cubic-bezier(0.33, 1, 0.68, 1)";

/**
 * The animations that were started in each picture since they were last ended.
 * @type {WeakMap<Element, Animation[]>}
 */
const started = new WeakMap();

/**
 * Lead an element from some keyframes to the state in which it is drawn.
 * @param {Element | null | undefined} element
 * @param {Keyframe[]} keyframes
 * @param {number} duration in milliseconds
 * @param {number} [delay]
 */
export function play(element, [first, ...others], duration, delay = 0) {
  const picture = element?.closest("svg");
  if (!element || !picture) return undefined;
  const animation = element.animate([{ ...first, offset: 0 }, ...others], {
    duration,
    delay,
    easing: EASING,
    fill: "backwards",
  });
  if (!started.has(picture)) started.set(picture, []);
  started.get(picture)?.push(animation);
  return animation;
}

/**
 * Put everything in a picture in its final place.
 * @param {Element} picture
 */
export function finishAnimations(picture) {
  for (const animation of started.get(picture) ?? []) animation.finish();
  started.delete(picture);
}
