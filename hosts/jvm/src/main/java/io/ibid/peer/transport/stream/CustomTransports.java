package io.ibid.peer.transport.stream;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The transports that the application has added, by address. A stream is open from its first dial until it is no longer
 * dialled. Thread-safe.
 */
public final class CustomTransports {
    private final Map<String, CustomTransport> transports = new HashMap<>();
    private final Map<String, StreamLine> lines = new HashMap<>();
    private Collection<String> dialled = List.of();

    /** @throws IbidException {@code validation/invalid} if its name is taken */
    public synchronized void add(CustomTransport transport) {
        if (transports.putIfAbsent(transport.address(), transport) != null) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "cannot add the transport \"" + transport.name() + "\": another transport has that name");
        }
    }

    /** Removes a transport. Its stream is closed once its address is no longer dialled. */
    public synchronized void remove(CustomTransport transport) {
        transports.remove(transport.address(), transport);
    }

    public synchronized Collection<String> addresses() {
        return List.copyOf(transports.keySet());
    }

    public synchronized boolean has(String address) {
        return transports.containsKey(address);
    }

    /** Sets the addresses that are being dialled, and closes the streams of all others. */
    public synchronized void onDialling(Collection<String> addresses) {
        dialled = List.copyOf(addresses);
        lines.forEach((address, line) -> {
            if (!dialled.contains(address)) {
                line.close("the transport was stopped");
            }
        });
        lines.keySet().retainAll(dialled);
    }

    /** Returns the transport's line, which is opened if it is not open. */
    public synchronized StreamLine line(String address) throws IOException {
        CustomTransport transport = transports.get(address);
        if (transport == null || !dialled.contains(address)) {
            throw new IOException("the transport was stopped");
        }
        StreamLine line = lines.get(address);
        if (line == null || line.isEnded()) {
            line = StreamLine.open(transport);
            lines.put(address, line);
        }
        return line;
    }
}
