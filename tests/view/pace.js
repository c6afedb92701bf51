// The recorder of pace.py: note when each text appears, and when it goes away.
((selector) => {
  const stays = globalThis.stays = [];
  const onScreen = new Map();

  const note = () => {
    const elements = [...document.querySelectorAll(selector)].filter((element) => !element.closest("[hidden]"));
    const texts = elements.map((element) => {
      const paragraphs = [...element.querySelectorAll("p")];
      const words = (paragraphs.length ? paragraphs : [element]).map((part) => part.textContent).join(" ");
      return words.replace(/\s+/g, " ").trim();
    });
    const quietLines = [...document.querySelectorAll(".rl-title")].map((line) => line.textContent.replace(/\s+/g, " "));
    for (const [text, stay] of onScreen) {
      // A headline is still there if it has got its reason, or has moved up into the quiet line.
      if ([...texts, ...quietLines].some((other) => other.includes(text))) continue;
      stay.ms = performance.now() - stay.sinceMs;
      onScreen.delete(text);
    }
    for (const text of texts) {
      if (!text || onScreen.has(text)) continue;
      onScreen.set(text, { text, sinceMs: performance.now(), ms: null, isDismissed: false });
      stays.push(onScreen.get(text));
    }
  };

  const dismiss = () => {
    for (const stay of onScreen.values()) stay.isDismissed = true;
  };

  const changes = { subtree: true, childList: true, characterData: true, attributeFilter: ["hidden"] };
  new MutationObserver(note).observe(document.body, changes);
  for (const type of ["click", "keydown"]) addEventListener(type, dismiss, true);
  note();
});
