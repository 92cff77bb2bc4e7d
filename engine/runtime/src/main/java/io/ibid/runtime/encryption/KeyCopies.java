package io.ibid.runtime.encryption;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * The rule for the two files that hold a folder's wrapped data key. Either one opens the folder, and the caller then
 * rewrites the other if it differs.
 */
public final class KeyCopies {
    /** The names of the two files. Release 0.3.0 knows only the first file. */
    public static final List<String> FILES = List.of("ibid_encryption", "ibid_encryption.copy");

    /** @param wrapped the content that both files must have */
    @SuppressWarnings("ArrayRecordComponent")
    public record Unwrapped(DataCipher cipher, byte[] wrapped) {}

    private KeyCopies() {}

    /**
     * @param first the content of the first file; empty if it is missing
     * @param isRight whether a data key opens the folder's other files. It is called only if the copies differ, as when
     *     one copy predates a re-encryption
     * @throws IbidException as {@link EncryptionKey#unwrap}; {@code encryption/metadata-corrupt} only if both copies
     *     are damaged
     */
    public static Unwrapped unwrap(
            EncryptionKey key, byte[] first, byte[] second, String subject, Predicate<DataCipher> isRight) {
        if (Arrays.equals(first, second)) {
            return new Unwrapped(key.unwrap(first, subject), first);
        }
        List<Unwrapped> opened = new ArrayList<>();
        List<IbidException> failures = new ArrayList<>();
        for (byte[] copy : List.of(first, second)) {
            try {
                opened.add(new Unwrapped(key.unwrap(copy, subject), copy));
            } catch (IbidException failure) {
                if (failure.code() == ErrorCode.ENCRYPTION_UNSUPPORTED_SCHEME) {
                    throw failure;
                }
                failures.add(failure);
            }
        }
        for (Unwrapped candidate : opened) {
            if (isRight.test(candidate.cipher())) {
                return candidate;
            }
        }
        // An intact copy under another key may be the only one with the folder's data key, and must not be overwritten.
        for (IbidException failure : failures) {
            if (failure.code() == ErrorCode.ENCRYPTION_KEY_INVALID) {
                throw failure;
            }
        }
        if (opened.isEmpty()) {
            throw failures.get(0);
        }
        return opened.get(0);
    }
}
