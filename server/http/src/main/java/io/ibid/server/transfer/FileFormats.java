package io.ibid.server.transfer;

import io.ibid.peer.encryption.SealedFile;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;

/**
 * Reads and writes files of documents. The module transfer provides it through {@link java.util.ServiceLoader}, so the
 * routes behave like {@code ibid import} and {@code ibid export}, and an application that embeds the server does not
 * carry the formats.
 *
 * <p>The options are the request's query parameters. Both methods throw an {@link io.ibid.core.error.IbidException}
 * that says what is wrong.
 */
public interface FileFormats {
    /** Imports a file, and returns the lines of its report. */
    List<String> importFile(SealedFile file, Map<String, String> options, Transfer transfer);

    void export(OutputStream out, Map<String, String> options, Transfer transfer);
}
