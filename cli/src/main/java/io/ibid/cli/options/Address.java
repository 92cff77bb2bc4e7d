package io.ibid.cli.options;

import io.ibid.transfer.message.CommandFailure;

/**
 * The {@code HOST:PORT} of an option. An IPv6 host is written in brackets.
 *
 * @param port 0 to 65535
 */
public record Address(String host, int port) {

    /**
     * Parses the value of an option.
     *
     * @throws CommandFailure naming the option if the value is not an address
     */
    public static Address of(String option, String text) {
        int colon = text.lastIndexOf(':');
        String host = colon < 0 ? "" : text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        }
        int port;
        try {
            port = Integer.parseInt(text.substring(colon + 1));
        } catch (NumberFormatException notANumber) {
            port = -1;
        }
        if (host.isEmpty() || port < 0 || port > 65535) {
            throw CommandFailure.usage(
                    option + " " + text + " is not a valid address; use HOST:PORT, such as 127.0.0.1:4080");
        }
        return new Address(host, port);
    }

    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
