package io.ibid.cli.schema;

import io.ibid.core.query.syntax.SchemaParser;
import io.ibid.core.query.syntax.SchemaPrinter;
import io.ibid.transfer.message.Count;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Consumer;

/** Builds the text of a proposed schema, one collection at a time. The text stays within the size limit of a schema. */
final class Proposal {
    private static final int REMARKS_MAX = 50;

    private final boolean marksRequired;
    private final Consumer<String> warnings;
    private String text = "";

    Proposal(boolean marksRequired, Consumer<String> warnings) {
        this.marksRequired = marksRequired;
        this.warnings = warnings;
    }

    /** Reads a collection, and adds its definition if it has documents. */
    void add(String collection, StoredDocuments stored) {
        if (!ContentSurvey.isDeclarable(collection)) {
            warnings.accept("left out the collection " + collection + ", whose name is not printable");
            return;
        }
        SurveyBudget budget = new SurveyBudget();
        ContentSurvey documents = new ContentSurvey();
        stored.forEach(
                collection,
                document -> documents.addFields(StoredValue.of(document).fields(), budget, 1));
        if (documents.objects() > 0) {
            addMostDetailed(collection, documents, budget);
        }
    }

    String text() {
        return text;
    }

    private void addMostDetailed(String collection, ContentSurvey documents, SurveyBudget budget) {
        for (int depth = SurveyBudget.DEPTH_MAX; depth > 0; depth--) {
            String definition = definition(collection, documents, new ShapeChoice(budget, marksRequired, depth));
            String longer = text.isEmpty() ? definition : text + "\n" + definition;
            if (longer.getBytes(StandardCharsets.UTF_8).length <= SchemaParser.BYTES_MAX) {
                text = longer;
                return;
            }
        }
        warnings.accept("left out the collection " + collection + ", because a schema has at most 256 KiB");
    }

    private static String definition(String collection, ContentSurvey documents, ShapeChoice choice) {
        String definition = SchemaPrinter.print(Map.of(collection, choice.document(documents)));
        StringBuilder comments =
                new StringBuilder("-- Proposed from " + Count.of(documents.objects(), "document") + ".\n");
        choice.remarks().stream().limit(REMARKS_MAX).forEach(remark -> comments.append("-- " + remark + "\n"));
        if (choice.remarks().size() > REMARKS_MAX) {
            comments.append(
                    "-- Further fields with mixed types: " + (choice.remarks().size() - REMARKS_MAX) + ".\n");
        }
        return comments + definition;
    }
}
