package io.ibid.server.forward;

import java.nio.charset.StandardCharsets;

/** Builds the request line and the headers of an HTTP/1.1 request to another server. */
final class RequestHead {
    private final StringBuilder text = new StringBuilder(512);

    RequestHead(String method, String target) {
        text.append(method).append(' ').append(target).append(" HTTP/1.1\r\n");
    }

    RequestHead add(String name, String value) {
        text.append(name).append(": ").append(value).append("\r\n");
        return this;
    }

    byte[] bytes() {
        return (text + "\r\n").getBytes(StandardCharsets.ISO_8859_1);
    }
}
