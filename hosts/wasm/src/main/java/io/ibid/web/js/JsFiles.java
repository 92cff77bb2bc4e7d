package io.ibid.web.js;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.Residence;
import io.ibid.web.disk.HostFile;
import io.ibid.web.disk.HostFiles;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.teavm.jso.JSObject;
import org.teavm.jso.JSProperty;
import org.teavm.jso.typedarrays.Uint8Array;

/**
 * Binds {@code host.files}, which {@code worker/files.ts} defines. Its methods throw nothing: they return a negative
 * number or null, and keep the error.
 */
public final class JsFiles implements HostFiles, Residence {
    /** Limits the copy that crosses into JavaScript. */
    private static final int TRANSFER_BYTES = 1 << 20;

    /** A file is given by its index. */
    public interface Host extends JSObject {
        @JSProperty
        String getPath();

        @JSProperty
        String getKind();

        @JSProperty
        String getError();

        int indexOf(String name);

        double length(int file);

        /** Returns 0 if there is no space. */
        double resize(int file, double length);

        /** The result is valid until the next call. */
        @Nullable
        Uint8Array read(int file, double position, int length);

        double write(int file, double position, Uint8Array bytes);

        double flush(int file);

        boolean wasMarked();

        boolean isAt(String mark);

        @Nullable
        String mark();

        double settle(String mark);

        void confirmExistence(Task confirmed);
    }

    private final Host host;

    public JsFiles(Host host) {
        this.host = host;
    }

    @Override
    public HostFile file(String name) {
        return new JsFile(host.indexOf(name));
    }

    @Override
    public String path() {
        return host.getPath();
    }

    @Override
    public String kind() {
        return host.getKind();
    }

    @Override
    public Residence residence() {
        return this;
    }

    @Override
    public boolean wasUsed() {
        return host.wasMarked();
    }

    @Override
    public void confirmExistence(Runnable confirmed) {
        host.confirmExistence(confirmed::run);
    }

    @Override
    public boolean isAt(String mark) {
        return host.isAt(mark);
    }

    @Override
    public String mark() {
        String mark = host.mark();
        if (mark == null) {
            throw markFailure();
        }
        return mark;
    }

    @Override
    public void onSaved(String mark) {
        if (host.settle(mark) < 0) {
            throw markFailure();
        }
    }

    private IbidException markFailure() {
        return new IbidException(ErrorCode.STORE_BACKEND, "cannot write to " + path() + ": " + host.getError());
    }

    private final class JsFile implements HostFile {
        private final int index;

        JsFile(int index) {
            this.index = index;
        }

        private long check(double result) throws IOException {
            if (result < 0) {
                throw new IOException(host.getError());
            }
            return (long) result;
        }

        @Override
        public long length() throws IOException {
            return check(host.length(index));
        }

        @Override
        public boolean resize(long length) throws IOException {
            return check(host.resize(index, (double) length)) > 0;
        }

        @Override
        public void read(long position, byte[] into, int offset, int length) throws IOException {
            for (int done = 0; done < length; done += TRANSFER_BYTES) {
                int count = Math.min(TRANSFER_BYTES, length - done);
                Uint8Array bytes = host.read(index, (double) (position + done), count);
                if (bytes == null) {
                    throw new IOException(host.getError());
                }
                JsBytes.toJava(bytes, into, offset + done, count);
            }
        }

        @Override
        public void write(long position, byte[] from, int offset, int length) throws IOException {
            for (int done = 0; done < length; done += TRANSFER_BYTES) {
                int count = Math.min(TRANSFER_BYTES, length - done);
                check(host.write(index, (double) (position + done), JsBytes.toJs(from, offset + done, count)));
            }
        }

        @Override
        public void flush() throws IOException {
            check(host.flush(index));
        }
    }
}
