package io.ibid.web.disk;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.runtime.encryption.DataCipher;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A file of a volume that is replaced as a whole. It is sealed, and ends with a CRC-32C. */
record SmallFile(Volume volume, String name, DataCipher cipher) {
    boolean exists() {
        return volume.length(name) >= 0;
    }

    /** Returns the content, or null if the file is absent or damaged. */
    byte @Nullable [] read() throws IOException {
        int length = (int) volume.length(name) - Integer.BYTES;
        if (length < 0) {
            return null;
        }
        byte[] bytes = new byte[length + Integer.BYTES];
        try (VolumeFile file = volume.open(name)) {
            file.read(0, bytes, bytes.length);
        }
        ByteReader in = new ByteReader(bytes);
        byte[] sealed = in.bytes(length);
        return in.fixed32() == CatalogCopy.checksum(sealed, 0, length) ? cipher.open(context(name), sealed) : null;
    }

    /** Returns the context with which the cipher authenticates a file's content. */
    static String context(String name) {
        return "file " + name;
    }

    /** Replaces the content with the volume's next commit. */
    void replace(byte[] content) throws IOException {
        byte[] sealed = cipher.seal(context(name), content);
        byte[] bytes = new ByteWriter()
                .bytes(sealed)
                .fixed32(CatalogCopy.checksum(sealed, 0, sealed.length))
                .toByteArray();
        try (VolumeFile file = volume.createTemporary()) {
            file.write(0, bytes, bytes.length);
            file.force();
            volume.rename(file, name);
        }
    }
}
