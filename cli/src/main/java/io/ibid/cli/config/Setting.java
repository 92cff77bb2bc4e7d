package io.ibid.cli.config;

import io.ibid.transfer.message.CommandFailure;

/**
 * One value of an option.
 *
 * @param origin where the value was written, for errors: a flag, a variable, or a file and a line
 */
record Setting(Key key, String value, String origin) {
    /** Returns the name in a value of the form {@code NAME=VALUE}. */
    String entryName() {
        return value.split("=", 2)[0];
    }

    /** Throws unless the value has the option's type. */
    void check() {
        String problem = key.problemWith(value);
        if (problem != null) {
            throw CommandFailure.usage(origin + ": invalid value for " + key.name() + ": " + problem);
        }
    }

    @Override
    public String toString() {
        return key.name() + " from " + origin;
    }
}
