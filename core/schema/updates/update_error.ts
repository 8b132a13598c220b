// The errors of `ctx.update`, with the parts that an operator's correction words differently.

/** An update names a field that the schema in `durable` lacks. */
export class UnknownFieldError extends TypeError {
  constructor(field: string, root = "durable") {
    super(`${root} has no field ${JSON.stringify(field)}`);
  }
}

/** The schema in `durable` refuses an update. */
export class UpdateError extends TypeError {
  constructor(readonly reason: string, readonly hasUnknownField: boolean) {
    super(`Cannot update: ${reason}`);
  }
}
