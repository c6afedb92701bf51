/**
 * The workbench: a lab that shows the code of each step in place of the network.
 *
 *     bench.js       what is on screen, and what clicks and keys do; start here
 *     code_book.js   the code that the kernel has sent, and questions to the kernel
 *     guidance.js    the strip with its answers, whose words sentences.js draws
 *     picture.js     takes the place of the lab's picture, and holds servers.js, pane.js and lanes.js
 *     folding.js     chooses the lines that fit, and listing.js draws them
 *     editing.js     puts the cursor into the student's cell
 */

import { initialize } from "../common/saved_widget.js";
import { Lab } from "../lab/lab.js";
import { Bench } from "./bench.js";

export default {
  initialize,
  /** @param {{model: Model, el: HTMLElement}} context */
  render({ model, el }) {
    const workbench = new Lab(model, el, { label: "Raft workbench" }, (lab) => new Bench(lab));
    return () => workbench.close();
  },
};
