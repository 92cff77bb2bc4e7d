package io.ibid.core.query.syntax;

import io.ibid.core.error.NearestName;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Parses the parenthesized definitions of a collection's fields, in a schema or in a statement. */
final class DefinitionParser {
    private static final List<String> TYPES = List.of(
            "STRING",
            "INTEGER",
            "NUMBER",
            "BOOLEAN",
            "BINARY",
            "ARRAY",
            "REGISTER",
            "MAP",
            "LIST",
            "COUNTER",
            "PN_COUNTER",
            "ATTACHMENT");

    private static final String TYPE_OF_ELEMENTS =
            "the type of elements follows OF, as in ARRAY OF STRING, LIST OF STRING or MAP OF STRING";

    private final TokenReader in;
    private final ExpressionParser expressions;

    /** Null in a statement, whose definitions have no constraints and leave other fields valid. */
    private final SchemaParser.@Nullable CheckValidator checks;

    DefinitionParser(TokenReader in, ExpressionParser expressions, SchemaParser.@Nullable CheckValidator checks) {
        this.in = in;
        this.expressions = expressions;
        this.checks = checks;
    }

    /** The position of a definition. {@code inRegister} says that its value is written as a part of another one. */
    private record Site(Path path, int depth, boolean inRegister) {
        Site field(String name) {
            return new Site(path.child(name), depth + 1, inRegister || (depth == 0 && name.equals(FieldShape.ID)));
        }

        Site contentsOf(ShapeKind kind) {
            return new Site(path, depth, inRegister || kind.storedAs() == FieldType.REGISTER);
        }

        Site element() {
            return new Site(path, depth + 1, inRegister);
        }
    }

    /** Reads {@code (name type, ...)}, and returns the shape of a document. */
    FieldShape document() {
        return fields(new Site(Path.ROOT, 0, false));
    }

    private FieldShape fields(Site parent) {
        in.expect(TokenKind.OPEN);
        Map<String, FieldShape> fields = new LinkedHashMap<>();
        do {
            rejectConstraintOnSeveralFields();
            if (parent.depth > 0 && fields.isEmpty() && isType(0) && in.kind(1) == TokenKind.CLOSE) {
                throw in.error(TYPE_OF_ELEMENTS);
            }
            int at = in.at();
            String name = in.freeName();
            Site site = parent.field(name);
            boolean isId = parent.depth == 0 && name.equals(FieldShape.ID);
            if (isId && checks == null) {
                throw in.errorAt(at, "the document id has no type");
            }
            FieldShape field = constraints(name, type(site));
            if (fields.put(name, isId ? field.constrained(true, field.check()) : field) != null) {
                throw in.errorAt(at, site.path + " is defined twice");
            }
        } while (in.accept(TokenKind.COMMA));
        in.expect(TokenKind.CLOSE);
        ShapeKind kind = parent.inRegister ? ShapeKind.OBJECT : ShapeKind.MAP;
        return new FieldShape(kind, false, null, fields, checks != null, null);
    }

    private FieldShape type(Site site) {
        in.requireLevels(site.depth);
        if (in.is(TokenKind.OPEN)) {
            return fields(site);
        }
        int at = in.at();
        ShapeKind kind = kind();
        if (site.inRegister && kind == ShapeKind.MAP) {
            kind = ShapeKind.OBJECT;
        } else if (site.inRegister && kind.storedAs() != FieldType.REGISTER) {
            throw in.errorAt(
                    at,
                    site.path + " cannot have the type " + kind
                            + ", because an id, an ARRAY or a REGISTER is written as a whole; use a MAP or a LIST around it");
        }
        Site contents = site.contentsOf(kind);
        return switch (kind) {
            case MAP, OBJECT, REGISTER -> object(kind, contents);
            case ARRAY, LIST -> sequence(kind, contents);
            default -> FieldShape.of(kind);
        };
    }

    private ShapeKind kind() {
        for (String type : TYPES) {
            if (acceptWord(type)) {
                return ShapeKind.valueOf(type);
            }
        }
        if (!in.isName()) {
            throw in.expected("a type");
        }
        int at = in.at();
        String written = in.name();
        String upper = written.toUpperCase(Locale.ROOT);
        String meant = switch (upper) {
            case "TEXT", "VARCHAR", "DATE", "DATETIME", "TIMESTAMP", "UUID" -> "STRING";
            case "INT", "BIGINT" -> "INTEGER";
            case "FLOAT", "DOUBLE", "REAL", "DECIMAL", "NUMERIC" -> "NUMBER";
            case "BLOB", "BYTEA" -> "BINARY";
            case "BOOL" -> "BOOLEAN";
            case "OBJECT" -> "MAP";
            default -> NearestName.resembling(upper, TYPES);
        };
        String remedy =
                meant.isEmpty() ? "; the types are " + String.join(", ", TYPES) : ", did you mean " + meant + "?";
        throw in.errorAt(at, "expected a type, found " + written + remedy);
    }

    private FieldShape object(ShapeKind kind, Site contents) {
        if (in.is(TokenKind.OPEN)) {
            return fields(contents);
        }
        if (acceptWord("OF")) {
            return FieldShape.withElements(contents.inRegister ? ShapeKind.OBJECT : kind, type(contents.element()));
        }
        return kind == ShapeKind.REGISTER && checks != null ? FieldShape.ANY_VALUE : FieldShape.of(kind);
    }

    private FieldShape sequence(ShapeKind kind, Site contents) {
        if (!in.is(TokenKind.OPEN) && !acceptWord("OF")) {
            return FieldShape.of(kind);
        }
        int at = in.at();
        FieldShape element = type(contents.element());
        if (kind == ShapeKind.ARRAY || element.fields().isEmpty()) {
            return FieldShape.withElements(kind, element);
        }
        FieldShape id = element.fields().getOrDefault(FieldShape.ID, FieldShape.IMPLICIT_ID);
        if (id.kind() != ShapeKind.STRING) {
            throw in.errorAt(at, "the _id of an element of " + contents.path + " must be a STRING");
        }
        Map<String, FieldShape> fields = new LinkedHashMap<>();
        fields.put(FieldShape.ID, id);
        fields.putAll(element.fields());
        return FieldShape.withElements(
                kind, new FieldShape(element.kind(), true, null, fields, element.closed(), null));
    }

    private FieldShape constraints(String name, FieldShape type) {
        boolean required = false;
        String check = null;
        while (isWord("REQUIRED") || isWord("CHECK")) {
            if (checks == null) {
                throw in.error("REQUIRED and CHECK belong in the parameter schema, not in a statement");
            }
            if (acceptWord("REQUIRED")) {
                required = true;
            } else if (check == null) {
                check = check(name, type, checks);
            } else {
                throw in.error(name + " has a CHECK already; join the conditions with AND");
            }
        }
        if (name.equals(FieldShape.ID) && (isWord("PRIMARY") || isWord("UNIQUE"))) {
            throw in.error("_id is always the unique key; remove this constraint");
        }
        if (isWord("DEFAULT")) {
            throw in.error("a field has no DEFAULT; write the value in the INSERT, or read the field with coalesce");
        }
        if (in.is(TokenKind.OPEN_BRACKET) || in.is(TokenKind.LESS)) {
            throw in.error(TYPE_OF_ELEMENTS);
        }
        rejectConstraintOfSql();
        return type.constrained(required, check);
    }

    private String check(String name, FieldShape shape, SchemaParser.CheckValidator validator) {
        ShapeKind kind = shape.kind();
        if (kind.storedAs() != FieldType.REGISTER) {
            throw in.error(name + " has the type " + kind + ": " + SchemaParser.ONLY_OWN_REGISTER);
        }
        in.skip();
        in.expect(TokenKind.OPEN);
        int first = in.index();
        Expression condition = expressions.parse();
        String source = in.sourceFrom(first);
        in.expect(TokenKind.CLOSE);
        validator.validate(name, shape, condition);
        return source;
    }

    /** Rejects a constraint in the place of a field. A field may still be named {@code check} or {@code unique}. */
    private void rejectConstraintOnSeveralFields() {
        boolean hasOperands = in.kind(1) == TokenKind.OPEN && in.kind(3) != TokenKind.OPEN && !isType(3);
        if (isWord("CHECK") && in.kind(1) == TokenKind.OPEN && !isType(3)) {
            throw in.error(SchemaParser.ONLY_OWN_REGISTER + "; write it after the type of that field");
        }
        if (hasOperands || in.isWord(1, "KEY")) {
            rejectConstraintOfSql();
        }
    }

    private void rejectConstraintOfSql() {
        if (isWord("UNIQUE") || isWord("PRIMARY")) {
            throw in.error("only _id can be UNIQUE, because two peers can write the same value offline, and a merge"
                    + " keeps both documents; make the value a part of _id");
        }
        if (isWord("REFERENCES") || isWord("FOREIGN")) {
            throw in.error("a foreign key cannot hold, because one peer can delete a document while another one refers"
                    + " to it, and a merge keeps both writes");
        }
        if (in.is(TokenKind.NOT, TokenKind.NULL)) {
            throw in.error("write REQUIRED instead of NOT NULL");
        }
    }

    private boolean isType(int ahead) {
        return TYPES.stream().anyMatch(type -> in.isWord(ahead, type));
    }

    private boolean isWord(String word) {
        return in.isWord(0, word);
    }

    private boolean acceptWord(String word) {
        boolean found = isWord(word);
        if (found) {
            in.skip();
        }
        return found;
    }
}
