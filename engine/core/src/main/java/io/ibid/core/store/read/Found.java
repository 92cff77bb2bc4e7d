package io.ibid.core.store.read;

import io.ibid.core.index.EntryFormat;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.record.DocumentEntries;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;

/**
 * A document as it is seen by a statement that reads an index.
 *
 * @param row the document under the statement's typing
 * @param values the values of the index's keys
 * @param wholeKey the document's position in the index, without truncation
 */
@SuppressWarnings("ArrayRecordComponent")
public record Found(Record record, Row row, List<Value> values, byte[] wholeKey) {

    public static Found of(EntryFormat format, Record record, Typing typing) {
        Row row = record.row(typing);
        List<Value> values = new ArrayList<>(format.size());
        for (IndexShape.Key key : format.shape().keys()) {
            Path path = key.path();
            values.add(DocumentEntries.isOfId(path) ? DocumentEntries.ofId(record, path) : row.field(path));
        }
        return new Found(record, row, values, format.wholeKey(values, record.id()));
    }
}
