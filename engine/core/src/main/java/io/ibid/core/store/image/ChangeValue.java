package io.ibid.core.store.image;

import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Names;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The value of an entry of the change index. Immutable.
 *
 * @param origin the number of the store that brought the change, 0 for none
 * @param isMerged whether several stores have brought versions of the document. Without an origin, none of them had all of
 *     it, and no version was local
 * @param ownCommit the commit of this store's last write, if remote changes have followed it; otherwise 0. The document
 *     itself does not record the commit of a write that is overwritten
 * @param signed the signed versions that a device passes on
 */
public record ChangeValue(boolean evicted, int origin, boolean isMerged, long ownCommit, List<SignedVersion> signed) {

    private static final int WRITTEN = 0;
    private static final int EVICTED = 1;
    private static final int MERGED = 2;

    /** Added to the kind if {@link #ownCommit} is stored. */
    private static final int HAS_OWN_COMMIT = 4;

    /** The value for a local write. */
    public static final ChangeValue LOCAL = new ChangeValue(false, 0);

    public ChangeValue(boolean evicted, int origin) {
        this(evicted, origin, false, 0, List.of());
    }

    /** Returns the entry of a stored document. */
    public static ChangeValue of(Image image, Record record) {
        byte[] key = Keys.change(image.collection(record.key().collection()), record.commit(), record.id());
        byte[] value = image.snapshot().get(key);
        return value == null ? LOCAL : Corruption.read(key, () -> decode(new ByteReader(value)));
    }

    /** Whether other stores have every change of the document. */
    public boolean isReceived() {
        return origin != 0 || isMerged;
    }

    /** Whether a remote peer's unit has made the last change. */
    public boolean isOfUnit() {
        return isReceived() || ownCommit > 0;
    }

    /**
     * Returns the commit of this store's last write of the document, or 0 if there is none. If that is uncertain, the
     * result is too high.
     */
    public long lastOwnCommit(Record record) {
        return ownCommit > 0 || isReceived() || record.isLocalSeed() ? ownCommit : record.commit();
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter(16)
                .u8((evicted ? EVICTED : isMerged ? MERGED : WRITTEN) | (ownCommit > 0 ? HAS_OWN_COMMIT : 0))
                .varint(origin);
        if (ownCommit > 0) {
            out.varint(ownCommit);
        }
        SignedVersion.writeAll(out, signed);
        return out.toByteArray();
    }

    public static ChangeValue decode(ByteReader in) {
        int flags = in.varint(MERGED | HAS_OWN_COMMIT);
        int kind = flags & ~HAS_OWN_COMMIT;
        if (kind > MERGED) {
            throw new MalformedException("unknown kind " + kind + " of an entry of the change index");
        }
        ChangeValue value = new ChangeValue(
                kind == EVICTED,
                in.varint(Integer.MAX_VALUE),
                kind == MERGED,
                flags == kind ? 0 : in.varint(),
                SignedVersion.readAll(in));
        in.expectEnd();
        return value;
    }

    @Nullable
    public StoreId origin(Names names) {
        return origin == 0 ? null : names.stores.name(origin);
    }
}
