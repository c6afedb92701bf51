/** The page that follows a key, beside the members of its etcd. The reader puts colours, and kills the leader. */

import { fill } from "../../../../view/static/common/dom.js";
import { isDisconnected } from "../../../../view/static/common/model.js";
import { initialize } from "../../../../view/static/common/saved_widget.js";
import { etcdPart } from "../../../../view/static/elections/cards.js";
import { buttonPart } from "../../../../view/static/frame/buttons.js";
import { WidgetFrame } from "../../../../view/static/frame/frame.js";
import { KernelLink } from "../../../../view/static/frame/kernel_link.js";
import { pageCard, watchingSentence } from "../../../../view/static/pictures/demo/key_page.js";

/**
 * @typedef {import("../../../../view/static/pictures/demo/key_page.js").SiteState & {members: EtcdServer[], colours: string[], news: string}} DemoState
 */

/**
 * @param {WidgetFrame} frame
 * @param {DemoState} state
 * @param {(request: Record<string, unknown>) => void} send
 */
function paint({ root, picture, caption, buttons }, state, send) {
  const { colour, colours, members, news } = state;
  const hasLeader = members.some(({ what }) => what === "leads");
  const downCount = members.filter(({ what }) => what === "crashed").length;
  const isTimeToKill = colour !== "" && hasLeader;
  const nextColour = colours.find((other) => other !== colour);

  root.dataset.colour = colour;
  caption.show({ headline: news, reason: `The page says: “${watchingSentence(state)}”` });
  fill(picture)`
    <div class="rk-window" style="background-color: ${colour || "transparent"}">${pageCard(state)}</div>
    ${
    etcdPart(members, [
      buttonPart("Kill the leader", () => send({ do: "kill" }), { isOff: !hasLeader, isPrimary: isTimeToKill }),
      downCount > 0 && buttonPart("Restart", () => send({ do: "restart" })),
    ])
  }`;
  fill(buttons)`${
    colours.map((one) =>
      buttonPart(`Put ${one}`, () => send({ do: "put", colour: one }), {
        isPrimary: one === nextColour && !isTimeToKill,
      })
    )
  }`;
}

/** @param {{model: Model, el: HTMLElement}} context */
function render({ model, el }) {
  const frame = new WidgetFrame(el, { label: "A web page and its etcd", kind: "rl-colour-demo" });
  const link = new KernelLink({ onChange: update });

  function update() {
    paint(frame, model.get("seen"), (request) => link.request(request));
    frame.showNotice(link.notice);
  }

  link.attach(model, () => isDisconnected(el), { "change:seen": update });
  update();
  return () => {
    link.detach(model);
    frame.close();
  };
}

export default { initialize, render };
