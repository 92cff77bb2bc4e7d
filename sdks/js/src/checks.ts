// Checks of the arguments that an application passes. Plain JavaScript has no compiler to catch a wrong type.
import { DittoError, type ErrorCode } from './errors.ts';

/** Such as `Object`, `Map` or `Null`. Unlike `instanceof`, this knows the objects of another frame. */
export function kindOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}

/** False for a `Map` too, whose entries a copy would drop. */
export function isObject(value: unknown): value is object {
  return kindOf(value) === 'Object';
}

/** Whether the value is a string that is not blank, and that UTF-8 can hold. */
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
