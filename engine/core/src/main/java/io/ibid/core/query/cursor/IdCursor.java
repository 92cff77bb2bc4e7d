package io.ibid.core.query.cursor;

import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.value.DocumentId;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Looks documents up by their ids. */
final class IdCursor implements Cursor {
    private final Plan.IdScan scan;
    private final Iterator<DocumentId> ids;
    private final Source source;
    private final Scope scope;
    private final @Nullable IdFilter idFilter;
    private final Profiler.Meter meter;

    /** @param idFilter null to return every document */
    IdCursor(
            Plan.IdScan scan,
            Iterator<DocumentId> ids,
            Source source,
            Scope scope,
            @Nullable IdFilter idFilter,
            Profiler.Meter meter) {
        this.scan = scan;
        this.ids = ids;
        this.source = source;
        this.scope = scope;
        this.idFilter = idFilter;
        this.meter = meter;
    }

    @Override
    public boolean next() {
        while (ids.hasNext()) {
            scope.limits.check();
            meter.start();
            DocumentId id = ids.next();
            meter.entry(true);
            meter.start();
            Row row = source.find(scan.term().collection(), id, scan.term().typing());
            meter.document(row != null);
            if (row != null && (idFilter == null || idFilter.accepts(id))) {
                scope.rows[scan.index()] = row;
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() {}
}
