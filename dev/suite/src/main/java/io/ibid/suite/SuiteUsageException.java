package io.ibid.suite;

/** The arguments of {@code ./ibid test} are wrong, or do not fit this checkout. */
final class SuiteUsageException extends RuntimeException {
    SuiteUsageException(String message) {
        super(message);
    }
}
