// Checks of the arguments that an application passes. Plain JavaScript has no compiler to catch a wrong type.
import { DittoError, type ErrorCode } from './errors.ts';

/**
 * Returns a name such as `Object`, `Map` or `Null`. Unlike `instanceof`, this recognizes the objects of another frame.
 */
export function kindOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}

/** Returns whether the value is a plain object. A `Map` is not, because a copy would drop its entries. */
export function isObject(value: unknown): value is object {
  return kindOf(value) === 'Object';
}

/** Returns whether the value is a string that is not blank, and that UTF-8 can encode. */
export function isFilledString(value: unknown): boolean {
  return typeof value === 'string' && value.trim() !== '' && value.isWellFormed();
}

export function check(
  isValid: boolean,
  subject: string,
  value: unknown,
  expected: string,
  code: ErrorCode = 'validation/invalid',
): void {
  if (!isValid) {
    throw new DittoError(code, `${subject} must be ${expected}, but is ${describe(value)}`);
  }
}

export function requireFunction(value: unknown, subject: string): void {
  check(typeof value === 'function', subject, value, 'a function', 'validation/type-mismatch');
}

export function requireOptionalFunction(value: unknown, subject: string): void {
  if (value != null) {
    requireFunction(value, subject);
  }
}

function describe(value: unknown): string {
  if (Object(value) === value) {
    return `of the type ${kindOf(value)}`;
  }
  return typeof value === 'string' ? JSON.stringify(value) : String(value);
}
