package io.ibid.core.store.read;

import io.ibid.core.index.Entry;
import io.ibid.core.index.EntryFormat;
import io.ibid.core.index.EntryWriter;
import io.ibid.core.index.Index;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.data.WorkLimits;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.DocumentEntries;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries of an index, and their documents, as one statement sees them in one snapshot. Confined to one
 * thread.
 */
final class EntryReader {

    private final Image image;
    private final Index index;
    private final ReadSettings settings;
    private final Typing typing;
    private final WorkLimits limits;
    private final Suspects suspects;
    private final boolean isAffected;
    private final byte[] documents;

    EntryReader(Image image, Index index, ReadSettings settings, Typing typing, Suspects suspects, WorkLimits limits) {
        this.suspects = suspects;
        this.limits = limits;
        this.image = image;
        this.index = index;
        this.settings = settings;
        this.typing = typing;
        this.isAffected = typing.shape() == null ? affects(typing, index.shape()) : suspects.mayAnyDeviate();
        this.documents = Keys.documents(image.collection(index.shape().collection()));
    }

    Image image() {
        return image;
    }

    EntryFormat format() {
        return index.format();
    }

    /** Returns the limits of the reading statement. */
    WorkLimits limits() {
        return limits;
    }

    Typing typing() {
        return typing;
    }

    Suspects suspects() {
        return suspects;
    }

    static boolean affects(Typing typing, IndexShape index) {
        for (IndexShape.Key key : index.keys()) {
            if (affects(typing, key.path())) {
                return true;
            }
        }
        return false;
    }

    /** Whether the typing may change how a field looks, compared with a statement that declares nothing. */
    static boolean affects(Typing typing, Path path) {
        if (DocumentEntries.isOfId(path)) {
            return false;
        }
        if (typing.strict()) {
            return true;
        }
        FieldShape shape = typing.shape();
        if (shape != null) {
            return shape.closed() || shape.child(path.key(0)) != null;
        }
        for (Path declared : typing.declared().keySet()) {
            if (path.startsWith(declared) || declared.startsWith(path)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the typing {@linkplain #affects affects} any key of the index, in any document. */
    boolean isAffected() {
        return isAffected;
    }

    /** Whether the entry's flags alone show that the statement does not see it. */
    boolean isUnseen(Entry entry) {
        int flags = entry.flags();
        return flags != 0
                && (((flags & Entry.HUSK) != 0 && settings.hideHusks())
                        || ((flags & Entry.OTHER) != 0 && !isAffected(entry)));
    }

    /** Whether the entry has exactly the values that the statement sees, so that the document need not be read. */
    boolean isCertain(Entry entry) {
        int flags = entry.flags();
        if ((flags & Entry.TRUNCATED) != 0) {
            return false;
        }
        return !isAffected(entry) || ((flags & Entry.TYPED) == 0 && !typing.hasDeclarations());
    }

    private boolean isAffected(Entry entry) {
        return isAffected && (typing.shape() == null || suspects.mayDeviate(entry.key(), entry.idAt()));
    }

    /** Returns the document of an entry. */
    Record record(Entry entry) {
        return record(entry.key(), entry.idAt());
    }

    /** Returns the document whose id begins at {@code idAt} in a key. */
    Record record(byte[] key, int idAt) {
        byte[] stored = new byte[documents.length + key.length - idAt];
        System.arraycopy(documents, 0, stored, 0, documents.length);
        System.arraycopy(key, idAt, stored, documents.length, stored.length - documents.length);
        byte[] value = image.snapshot().get(stored);
        if (value == null) {
            throw Corruption.of(key, "an index entry refers to a document that does not exist", null);
        }
        return image.record(stored, index.shape().collection(), documents.length, value);
    }

    /** Returns an entry's document as the statement sees it, or null if it is invisible. */
    @Nullable
    Found find(Entry entry) {
        Record record = record(entry);
        return record.isVisible(settings.hideHusks()) ? Found.of(format(), record, typing) : null;
    }

    /** Reads a document again that was found before, by its id as an ordered key. */
    Found find(byte[] id) {
        return Found.of(format(), record(id, 0), typing);
    }

    /** Whether this is the entry under which the statement finds the document. */
    boolean isEntryOf(Entry entry, Found found) {
        return Arrays.equals(entry.key(), key(found));
    }

    /** Whether the document has no entry with the values that the statement sees. */
    boolean isStray(Found found) {
        if (!index.shape().includeMissing() && found.values().getFirst() instanceof Value.Missing) {
            return false;
        }
        byte[] key = key(found);
        for (Entry entry : DocumentEntries.of(index, found.record())) {
            if (Arrays.equals(entry.key(), key)) {
                return false;
            }
        }
        return true;
    }

    private byte[] key(Found found) {
        EntryWriter writer = format().writer();
        found.values().forEach(writer::add);
        return writer.finish(found.record().id(), 0).key();
    }

    /**
     * Whether the statement declares a field inside this key, so that it may see a value other than MISSING which no
     * entry has.
     */
    static boolean looksInside(Typing typing, IndexShape.Key key) {
        FieldShape shape = typing.shapeAt(key.path());
        if (shape != null) {
            return shape.kind() == ShapeKind.LIST
                    || shape.closed()
                    || shape.element() != null
                    || !shape.fields().isEmpty();
        }
        for (Path declared : typing.declared().keySet()) {
            if (declared.startsWith(key.path()) && declared.depth() > key.path().depth()) {
                return true;
            }
        }
        return false;
    }
}
