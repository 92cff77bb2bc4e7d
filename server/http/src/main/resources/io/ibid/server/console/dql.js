/** Quotes the name of a collection, field or index for a statement. Values belong in arguments instead. */
export const quote = (name) => `\`${name.replaceAll('`', '``')}\``;

/** Quotes the path of a nested field, given as its names. */
export const quotePath = (names) => names.map(quote).join('.');

/** The directive with which a statement sees stored values, whatever the schema declares. It goes at the start, or after SELECT. */
export const UNDECLARED = '/*+ {"#undeclared": true} */';
