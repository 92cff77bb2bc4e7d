package io.ibid.postgres.reference;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.PendingChange.Dangling;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.table.TableChoice;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the references to rows of other tenants, which PostgreSQL accepts if a foreign key lacks the tenant. A parent's
 * tenant is its {@link Table#scope}, and a child has it under the same names in its id. Confined to one thread at a time.
 */
public final class TenantReferences {
    private final List<TableChoice> choices;
    private final Map<String, Table> tables;
    private final KeyHolders holders;

    TenantReferences(List<TableChoice> choices, Map<String, Table> tables, KeyHolders holders) {
        this.choices = choices;
        this.tables = tables;
        this.holders = holders;
    }

    /** Whether a table may have a tenant. Otherwise a push needs no check. */
    public static boolean arePossible(List<TableChoice> choices) {
        return choices.stream().anyMatch(TenantReferences::mayHaveTenant);
    }

    private static boolean mayHaveTenant(TableChoice choice) {
        return choice.id().size() > 1 && !choice.isShared();
    }

    /** Returns the refusal of those of a change's references that leave its tenant, or null if it has none. */
    @Nullable
    Dangling find(RowChange change, List<ReferenceCheck.Reference> references) throws SQLException {
        // A copy writes back what PostgreSQL has had.
        if (change.event().commit() == ConnectorEvents.COPY_COMMIT) {
            return null;
        }
        Refusal first = null;
        Set<String> columns = new HashSet<>();
        for (ReferenceCheck.Reference reference : references) {
            ForeignKey key = reference.key();
            boolean isWritten = key.name() != null && (change.isInsert() || !key.isInIdOf(change.table()));
            Refusal refusal = isWritten ? check(change, reference) : null;
            if (refusal != null) {
                first = first == null || first.mayPassLater() ? refusal : first;
                columns.addAll(key.columns());
            }
        }
        return first == null ? null : new Dangling(first, change.isInsert() ? Set.of() : columns);
    }

    private @Nullable Refusal check(RowChange change, ReferenceCheck.Reference reference) throws SQLException {
        ForeignKey key = reference.key();
        List<String> tenant = tenantColumns(change.table(), key);
        if (tenant.isEmpty()) {
            return null;
        }
        holders.read(key.parent(), reference.values());
        KeyHolders.Holder row = holders.get(reference.hash());
        String subject = "the write refers to a row of " + key.parent().collection();
        if (!row.isKnown()) {
            return new Refusal("23503", key.name(), subject + ", which cannot be read now", true);
        }
        DocumentKey parent = row.document();
        boolean isForeign = parent != null
                && tenant.stream()
                        .anyMatch(column -> !partOf(parent, column)
                                .equals(partOf(change.event().key(), column)));
        return isForeign
                ? new Refusal(
                        Refusal.FOREIGN_TENANT, key.name(), subject + " with another " + String.join(", ", tenant))
                : null;
    }

    /** Returns the parent's tenant columns that the child's id has, and the foreign key lacks. */
    private List<String> tenantColumns(Table child, ForeignKey key) {
        String collection = key.parent().collection();
        Table parent = tables.get(collection);
        return choices.stream()
                .filter(choice -> choice.collection().equals(collection) && mayHaveTenant(choice))
                // Any column of a paused table's id may be its tenant.
                .flatMap(choice -> parent == null
                        ? choice.id().stream()
                        : parent.scope().stream().map(Column::name))
                .filter(name -> !key.parent().columns().contains(name) && child.hasKeyColumn(name))
                .toList();
    }

    private static Value partOf(DocumentKey document, String column) {
        Value id = document.id().value();
        return id instanceof Value.Struct members ? members.get(column) : id;
    }
}
