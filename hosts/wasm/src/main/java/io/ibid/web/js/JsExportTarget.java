package io.ibid.web.js;

import io.ibid.web.disk.FolderExport;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.teavm.jso.JSObject;
import org.teavm.jso.typedarrays.Uint8Array;

/** Binds the target of an export, which {@code worker/migration-node.ts} defines. */
public record JsExportTarget(Host host) implements FolderExport.Target {
    public interface Host extends JSObject {
        /** Returns null, or the reason of a failure. */
        @Nullable
        String append(String path, Uint8Array bytes);
    }

    @Override
    public void append(String path, byte[] bytes, int length) throws IOException {
        String failure = host.append(path, JsBytes.toJs(bytes, 0, length));
        if (failure != null) {
            throw new IOException(failure);
        }
    }
}
