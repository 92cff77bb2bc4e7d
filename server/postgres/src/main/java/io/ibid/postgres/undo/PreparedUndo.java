package io.ibid.postgres.undo;

import io.ibid.core.error.IbidException;
import io.ibid.core.store.undo.ParentLink;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.session.SqlErrors;
import io.ibid.postgres.session.StreamOutage;
import io.ibid.postgres.store.TableRecords;
import io.ibid.postgres.table.Catalog;
import io.ibid.postgres.table.Table;
import io.ibid.server.feed.ConnectorUndo.Objection;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The phase of a {@link PostgresUndo} that has read the catalog, or has tried to. It never changes.
 *
 * @param tables the followed tables by collection, parents first. There are none unless the connector was streaming
 * @param archived what the connector had recorded of its tables before the span
 * @param unreadCatalog why the tables or their links are unknown
 */
record PreparedUndo(
        Map<String, Table> tables,
        List<ParentLink> links,
        TableRecords archived,
        @Nullable Objection unreadCatalog) implements PostgresUndo.Phase {
    static PreparedUndo read(ConnectorSession session, TableRecords archived) {
        Map<String, Table> tables = new LinkedHashMap<>();
        List<ParentLink> links = List.of();
        Objection unreadCatalog = null;
        if (session.isStreaming()) {
            try (Connection sql = session.connect()) {
                Catalog.parentsFirst(sql, session.reloadTables(sql).values())
                        .forEach(table -> tables.put(table.collection(), table));
                links = new UndoCatalog(sql, List.copyOf(tables.values()), archived).links();
            } catch (SQLException e) {
                unreadCatalog = PostgresUndo.unreachable(SqlErrors.describe(e));
            } catch (IbidException | StreamOutage e) {
                unreadCatalog = PostgresUndo.unreachable(String.valueOf(e.getMessage()));
            }
        }
        return new PreparedUndo(Collections.unmodifiableMap(tables), links, archived, unreadCatalog);
    }

    UndoCatalog catalog(Connection sql) {
        return new UndoCatalog(sql, List.copyOf(tables.values()), archived);
    }

    /** The collection must have no {@link PostgresUndo#outage}. */
    Table table(String collection) {
        return Objects.requireNonNull(tables.get(collection));
    }

    List<String> parentsOf(Table table) {
        return links.stream()
                .filter(link -> link.child().equals(table.collection()))
                .map(ParentLink::parent)
                .toList();
    }

    /** Whether the table refers to itself, or is in a cycle of tables. */
    boolean mayPrecedeParent(Table table) {
        List<String> order = List.copyOf(tables.keySet());
        return links.stream()
                .anyMatch(link -> link.child().equals(table.collection())
                        && order.indexOf(link.parent()) >= order.indexOf(link.child()));
    }

    /** Returns the collection and its descendants. */
    Set<String> familyOf(String collection) {
        Set<String> family = new HashSet<>(Set.of(collection));
        for (int known = 0; known < family.size(); ) {
            known = family.size();
            family.addAll(links.stream()
                    .filter(link -> family.contains(link.parent()))
                    .map(ParentLink::child)
                    .toList());
        }
        return family;
    }
}
