package io.ibid.transfer;

import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import io.ibid.transfer.file.InputFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The ids of the records that have none. Each is a UUID that follows from the file's content and the record's position,
 * so that a second import of the file repeats no document. An instance serves one pass over the file.
 */
final class RecordIds {
    private final InputFile file;
    private final String selection;
    private byte @Nullable [] fileHash;
    private long line;
    private long recordsInLine;

    /** @param selection names the part of the file that has the records, because one line may have several lists */
    RecordIds(InputFile file, String selection) {
        this.file = file;
        this.selection = selection;
    }

    Value next(long recordLine) {
        if (fileHash == null) {
            fileHash = file.hash();
        }
        recordsInLine = recordLine == line ? recordsInLine + 1 : 0;
        line = recordLine;
        MessageDigest digest = Sha256.digest();
        digest.update(fileHash);
        digest.update((line + " " + recordsInLine + " " + selection).getBytes(StandardCharsets.UTF_8));
        byte[] bytes = digest.digest();
        bytes[6] = (byte) ((bytes[6] & 0x0f) | 0x40); // the version and the variant of a generated id
        bytes[8] = (byte) ((bytes[8] & 0x3f) | 0x80);
        ByteBuffer halves = ByteBuffer.wrap(bytes);
        return Value.of(new UUID(halves.getLong(), halves.getLong()).toString());
    }
}
