/** Watches what the nodes of a run do, to compare two versions of their code. It must not influence the run. */
export interface ActionObserver {
  /** Called before each event. `node` is undefined for an event of the nemesis. */
  beginEvent(micros: number, node: string | undefined): void;
  /**
   * Called from within each send, write, sync, sleep, annotation and history entry, so the stack shows its origin.
   *
   * @param node undefined for the node of the current event
   * @param text a phrase that follows the node's name, such as `sends append to n2`
   * @param value plain data, such as the message
   */
  act(micros: number, node: string | undefined, text: string, value?: unknown): void;
}
