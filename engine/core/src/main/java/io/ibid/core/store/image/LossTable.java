package io.ibid.core.store.image;

import io.ibid.core.platform.Hex;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The rows of {@code system:losses}, which are stored as they are shown, in a namespace of the local state. A row's id
 * is a hash that identifies the lost data, so a loss that is reported twice has one row. Stateless.
 */
public final class LossTable {
    private static final String NAMESPACE = "losses";
    private static final String ID = "_id";
    private static final String COUNT = "count";
    private static final int ID_BYTES = 16;
    private static final int DETAIL_CODE_POINTS_MAX = 500;

    private LossTable() {}

    /** A full list drops delivered work before other rows, and older rows before newer ones. */
    private static Comparator<Value.Struct> droppedFirst() {
        return Comparator.<Value.Struct>comparingInt(
                        row -> isDelivered(row) ? 0 : row.get("document_id").equals(Value.NULL) ? 2 : 1)
                .thenComparingLong(row -> number(row, "time"));
    }

    /**
     * Returns the writes that add these losses, and keep the list within its bound. They scan the list, so add many
     * losses in one call.
     */
    public static List<SidePut> additions(Snapshot snapshot, List<Loss> losses, long nowMs) {
        if (losses.isEmpty()) {
            return List.of();
        }
        LoginTable.User present = LoginTable.present(snapshot);
        SortedMap<String, Value.Struct> rows = new TreeMap<>();
        rows(snapshot).forEach(row -> rows.put(id(row), row));
        SortedMap<String, SidePut> writes = new TreeMap<>();
        for (Loss loss : losses) {
            Value.Struct row =
                    row(loss.userId() == null && present != null ? loss.withUser(present.id()) : loss, nowMs);
            Value.Struct earlier = rows.get(id(row));
            // Undelivered work stays lost, although a later loss of the same document is harmless.
            if (earlier == null || isDelivered(earlier) || !isDelivered(row)) {
                rows.put(id(row), row);
                writes.put(id(row), put(row));
            }
        }
        Value.Struct omitted =
                row(new Loss(Loss.OMITTED, "The list was full. This row counts the losses that it omits."), nowMs);
        Value.Struct omittedBefore = rows.remove(id(omitted));
        int excess = rows.size() - StoreThreshold.LOSS_ROWS.cap(rows.size());
        if (excess > 0) {
            rows.values().stream()
                    .sorted(droppedFirst())
                    .limit(excess)
                    .forEach(row -> writes.put(id(row), removal(id(row))));
            long count = excess + (omittedBefore == null ? 0 : number(omittedBefore, COUNT));
            writes.put(id(omitted), put(omitted.with(COUNT, Value.of(count))));
        }
        return new ArrayList<>(writes.values());
    }

    public static List<Value.Struct> rows(Snapshot snapshot) {
        List<Value.Struct> rows = new ArrayList<>();
        for (Value stored : LocalStateTable.list(snapshot, NAMESPACE).values()) {
            if (stored instanceof Value.Struct row) {
                rows.add(row);
            }
        }
        return rows;
    }

    /** Returns the documents that the rows with this reason name. */
    public static Set<DocumentKey> documents(Snapshot snapshot, String reason) {
        Set<DocumentKey> documents = new TreeSet<>();
        for (Value.Struct row : rows(snapshot)) {
            if (row.get("reason").equals(Value.of(reason))
                    && row.get("collection") instanceof Value.Text(String name)) {
                documents.add(new DocumentKey(name, DocumentId.of(row.get("document_id"))));
            }
        }
        return documents;
    }

    /** Returns the write that dismisses a row. */
    public static SidePut removal(String id) {
        return LocalStateTable.put(NAMESPACE, id, null);
    }

    /** Whether the write adds or removes a row. */
    public static boolean isWrittenBy(SidePut write) {
        return LocalStateTable.isIn(NAMESPACE, write.key());
    }

    /** Whether a remote peer is known to have all the data that the row names. */
    public static boolean isDelivered(Value.Struct row) {
        return row.get("was_undelivered").equals(Value.FALSE);
    }

    /** Whether the row names a document of which damage may have destroyed undelivered work. */
    public static boolean namesDamagedWork(Value.Struct row) {
        return row.get("reason").equals(Value.of(Loss.DAMAGED))
                && row.get("collection") instanceof Value.Text
                && !isDelivered(row);
    }

    private static Value.Struct row(Loss loss, long nowMs) {
        DocumentKey document = loss.document();
        AttachmentId blob = loss.blob();
        Boolean wasUndelivered = loss.wasUndelivered();
        Value detail = Value.of(shortened(asSentence(loss.detail())));
        Value.Struct names = Value.Struct.builder()
                .put("reason", Value.of(loss.reason()))
                .put("collection", document == null ? Value.NULL : Value.of(document.collection()))
                .put(
                        "document_id",
                        document == null ? Value.NULL : document.id().value())
                .put("attachment_id", textOrNull(blob))
                .put("user_id", textOrNull(loss.reason().equals(Loss.OMITTED) ? null : loss.userId()))
                .build();
        byte[] hash = Sha256.digest().digest(Cbor.encode(document == null ? names.with("detail", detail) : names));
        return names.with(ID, Value.of(Hex.format(hash, 0, ID_BYTES)))
                .with("was_undelivered", wasUndelivered == null ? Value.NULL : Value.of(wasUndelivered.booleanValue()))
                .with("detail", detail)
                .with("time", Value.of(nowMs));
    }

    private static String asSentence(String clause) {
        return clause.isEmpty()
                ? clause
                : Character.toUpperCase(clause.charAt(0)) + clause.substring(1) + (clause.endsWith(".") ? "" : ".");
    }

    private static String shortened(String detail) {
        return detail.codePointCount(0, detail.length()) <= DETAIL_CODE_POINTS_MAX
                ? detail
                : detail.substring(0, detail.offsetByCodePoints(0, DETAIL_CODE_POINTS_MAX - 1)) + "…";
    }

    private static SidePut put(Value.Struct row) {
        return LocalStateTable.put(NAMESPACE, id(row), row);
    }

    private static String id(Value.Struct row) {
        return row.get(ID) instanceof Value.Text(String id) ? id : "";
    }

    private static long number(Value.Struct row, String field) {
        return row.get(field) instanceof Value.Int(long number) ? number : 0;
    }

    private static Value textOrNull(@Nullable Object value) {
        return value == null ? Value.NULL : Value.of(value.toString());
    }
}
