package io.ibid.runtime.login;

import io.ibid.core.env.Logs;
import io.ibid.core.platform.Crc32c;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Stores the logins twice, because a device without them refuses to write until it reaches its server. Only the copy
 * ends with a checksum, so an intact copy decides. It is changed last, which commits the change.
 */
public record MirroredLoginStore(LoginStore primary, LoginStore copy) implements LoginStore {
    private static final Logger LOG = Logs.of(MirroredLoginStore.class);

    @Override
    public byte @Nullable [] read() {
        byte[] stored = copy.read();
        if (stored == null) {
            return primary.read();
        }
        if (stored.length >= Integer.BYTES) {
            ByteReader in = new ByteReader(stored);
            byte[] content = in.bytes(stored.length - Integer.BYTES);
            if (in.fixed32() == checksum(content)) {
                return content;
            }
        }
        LOG.warn("The logins in {} fail their checksum, so the primary file is read", copy);
        return primary.read();
    }

    @Override
    public void write(byte[] content) throws IOException {
        primary.write(content);
        copy.write(withChecksum(content));
    }

    @Override
    public void repair(byte[] content) throws IOException {
        if (!Arrays.equals(primary.read(), content)) {
            primary.write(content);
        }
        byte[] checked = withChecksum(content);
        if (!Arrays.equals(copy.read(), checked)) {
            copy.write(checked);
        }
    }

    @Override
    public void delete() throws IOException {
        primary.delete();
        copy.delete();
    }

    private static byte[] withChecksum(byte[] content) {
        return new ByteWriter().bytes(content).fixed32(checksum(content)).toByteArray();
    }

    private static int checksum(byte[] content) {
        Crc32c crc = new Crc32c();
        crc.update(content);
        return (int) crc.getValue();
    }

    @Override
    public String toString() {
        return primary.toString();
    }
}
