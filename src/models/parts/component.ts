/**
 * The base class for a node's components. It copies the fields of its `context` argument onto the instance before the
 * subclass's field initializers run. For example, `class Healer extends Component<{ host: Host; config: Config }>` can
 * use `this.host` without declaring a constructor. A node's components usually share one context.
 */
// oxlint-disable-next-line typescript/no-extraneous-class -- a base class needs only its constructor
export const Component = class {
  constructor(context: object) {
    Object.assign(this, context);
  }
} as abstract new <Context extends object>(context: Context) => Readonly<Context>;

/**
 * Builds a child component's context from the parent's fields (not its methods or accessors) and the extra `fields`.
 */
export function childContext<Parent extends object, Fields extends object>(
  parent: Parent,
  fields: Fields,
): Parent & Fields {
  return { ...parent, ...fields };
}
