// For test_host_pages.py: read how the elements of a page look.

/** Return the visible texts outside drawings whose contrast with their ground is below 4.5 to 1. */
function faintTexts() {
  const canvas = new OffscreenCanvas(1, 1).getContext("2d", { willReadFrequently: true });
  const paint = (colour) => {
    canvas.fillStyle = colour;
    canvas.fillRect(0, 0, 1, 1);
  };
  const paintGround = (element) => {
    if (element.parentElement) paintGround(element.parentElement);
    paint(getComputedStyle(element).backgroundColor);
  };
  const luminance = () => {
    const linear = (value) => value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4;
    const [red, green, blue] = [...canvas.getImageData(0, 0, 1, 1).data].map((value) => linear(value / 255));
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
  };
  const isFaint = (element) => {
    paintGround(element);
    const ground = luminance();
    paint(getComputedStyle(element).color);
    const ink = luminance();
    return (Math.max(ground, ink) + 0.05) / (Math.min(ground, ink) + 0.05) < 4.5;
  };
  const hasText = (element) =>
    element.matches("select, input[type=text]") ||
    [...element.childNodes].some((node) => node instanceof Text && node.data.trim());
  const isShown = (element) => element.checkVisibility({ opacityProperty: true, visibilityProperty: true });
  return [...document.body.querySelectorAll(":not(svg *)")]
    .filter((element) => hasText(element) && isShown(element) && !element.closest(":disabled, [aria-disabled=true]"))
    .filter(isFaint)
    .map((element) => `${element.className}: ${element.textContent}`);
}
