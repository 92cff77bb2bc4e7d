package io.ibid.core.query.syntax;

import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.value.FieldType;
import java.util.Map;

/** Writes definitions as the text that {@link SchemaParser} reads, with one field on each line. Used once. */
public final class SchemaPrinter {
    private final StringBuilder out = new StringBuilder();

    private SchemaPrinter() {}

    /** Returns the text of a schema, given the shape of each collection's documents. */
    public static String print(Map<String, FieldShape> collections) {
        SchemaPrinter printer = new SchemaPrinter();
        collections.forEach(printer::collection);
        return printer.out.toString();
    }

    /** Returns the parenthesized definitions of a document's fields. */
    public static String definitions(FieldShape document) {
        SchemaPrinter printer = new SchemaPrinter();
        printer.fields(document, 1, false);
        return printer.out.toString();
    }

    private void collection(String name, FieldShape document) {
        out.append(out.length() == 0 ? "" : "\n").append("COLLECTION ");
        name(name);
        out.append(' ').append(definitions(document)).append(";\n");
    }

    private void fields(FieldShape parent, int depth, boolean inRegister) {
        String separator = "(\n";
        for (Map.Entry<String, FieldShape> entry : parent.fields().entrySet()) {
            FieldShape field = entry.getValue();
            boolean isId = depth == 1 && entry.getKey().equals(FieldShape.ID);
            out.append(separator).append("  ".repeat(depth));
            name(entry.getKey());
            out.append(' ');
            type(field, depth, inRegister || isId);
            if (field.required() && !isId) {
                out.append(" REQUIRED");
            }
            if (field.check() != null) {
                out.append(" CHECK (").append(field.check()).append(')');
            }
            separator = ",\n";
        }
        out.append(')');
    }

    private void type(FieldShape shape, int depth, boolean inRegister) {
        ShapeKind kind = shape.kind();
        boolean isWhole = inRegister || kind.storedAs() == FieldType.REGISTER;
        String word = kind != ShapeKind.OBJECT ? kind.name() : inRegister ? "MAP" : "REGISTER";
        FieldShape element = shape.element();
        if (!shape.fields().isEmpty()) {
            out.append(inRegister ? "" : word + " ");
            fields(shape, depth + 1, isWhole);
        } else if (element == null) {
            out.append(word);
        } else if (!element.fields().isEmpty() && (isWhole || element.kind() == ShapeKind.MAP)) {
            out.append(word).append(shape.isObject() ? " OF " : " ");
            fields(element, depth + 1, isWhole);
        } else {
            out.append(word).append(" OF ");
            type(element, depth, isWhole);
        }
    }

    private void name(String name) {
        boolean isWord = !name.isEmpty() && !Character.isDigit(name.charAt(0));
        for (int i = 0; isWord && i < name.length(); i++) {
            char c = name.charAt(i);
            isWord = c == '_' || (c < 0x80 && Character.isLetterOrDigit(c));
        }
        if (isWord
                && !name.equalsIgnoreCase("check")
                && Lexer.scan(name).kind(0).isName()) {
            out.append(name);
        } else {
            Notation.name(out, name);
        }
    }
}
