package io.ibid.transfer;

import io.ibid.core.error.IbidException;
import io.ibid.core.list.StoredList;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.transfer.Declarations.Declaration;
import io.ibid.transfer.file.Entry;
import io.ibid.transfer.file.EntrySource;
import io.ibid.transfer.file.InputFile;
import io.ibid.transfer.file.TypedDocument;
import io.ibid.transfer.file.TypedDocument.TypedPath;
import io.ibid.transfer.file.Warnings;
import io.ibid.transfer.message.CommandFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Gives the documents of a table or JSON file what these formats cannot hold: the field types of {@code --declare} and
 * of a schema, and the blobs of {@code --attachments}. As in an archive, each blob precedes its document.
 */
final class TypedSource implements EntrySource {
    private final EntrySource source;
    private final List<Declaration> declarations;
    private final @Nullable AttachmentFolder attachments;
    private final boolean updatesDocuments;
    private final InputFile file;
    private final Warnings warnings;

    /** The declarations that have matched no field so far, and have not been reported. */
    private final Set<Declaration> unused;

    TypedSource(EntrySource source, ImportOptions options, InputFile file, Warnings warnings) {
        this.source = source;
        this.declarations = options.declarations();
        this.attachments = options.attachments() == null ? null : new AttachmentFolder(options.attachments());
        this.updatesDocuments = options.conflict() == ImportOptions.Conflict.UPDATE;
        this.file = file;
        this.warnings = warnings;
        this.unused = new LinkedHashSet<>(declarations);
    }

    /** Adds a schema's definition to a source that has been read once. */
    TypedSource(TypedSource plain, FieldShape definition) {
        this.source = plain.source;
        this.declarations = SchemaDeclarations.complete(plain.declarations, definition);
        this.attachments = plain.attachments;
        this.updatesDocuments = plain.updatesDocuments;
        this.file = plain.file;
        this.warnings = plain.warnings;
        this.unused = plain.unused;
    }

    @Override
    public String describe() {
        List<String> declared = declarations.stream().map(Declaration::toString).toList();
        return source.describe() + (declared.isEmpty() ? "" : ", with " + Warnings.names(declared));
    }

    @Override
    public void read(Consumer<Entry> consumer) {
        source.read(entry -> consumer.accept(
                entry instanceof Entry.Document document ? new Conversion(document, consumer).run() : entry));
        unused.forEach(declaration -> warnings.add(
                "--declare " + Warnings.quote(declaration.toString()) + " matches no field in " + file.name()));
        unused.clear();
    }

    /** The conversion of one document. */
    private final class Conversion {
        private final Entry.Document document;
        private final Consumer<Entry> consumer;
        private final List<TypedPath> types = new ArrayList<>();

        /** The names that lead to the current field. */
        private final List<String> path = new ArrayList<>();

        Conversion(Entry.Document document, Consumer<Entry> consumer) {
            this.document = document;
            this.consumer = consumer;
        }

        Entry.Document run() {
            Value.Struct fields = convertMap(document.content().fields(), declarations);
            return new Entry.Document(
                    document.line(), document.collection(), new TypedDocument(fields, types), document.bytes());
        }

        /** @param candidates the declarations whose paths begin with the map's path, and are longer */
        private Value.Struct convertMap(Value.Struct map, List<Declaration> candidates) {
            Value.Struct converted = map;
            for (int i = 0; i < map.size(); i++) {
                String name = map.name(i);
                Value value = map.value(i);
                boolean isId = path.isEmpty() && name.equals("_id");
                boolean isPlain =
                        candidates.isEmpty() && !(value instanceof Value.Struct || value instanceof Value.Array);
                if (!isId && !isPlain) {
                    path.add(name);
                    Value field = convertField(value, matching(candidates, value));
                    path.removeLast();
                    converted = field.equals(value) ? converted : converted.with(name, field);
                }
            }
            return converted;
        }

        /**
         * Returns the declarations of the current field and of the fields inside it. A final {@code *} yields to a
         * declaration that has the field's name, and leaves an attachment as it is.
         */
        private List<Declaration> matching(List<Declaration> candidates, Value value) {
            int step = path.size() - 1;
            List<Declaration> matching = new ArrayList<>(candidates);
            matching.removeIf(declaration -> !declaration.path().get(step).matches(path.getLast()));
            boolean isNamed = matching.stream()
                    .anyMatch(declaration -> !declaration.path().get(step).isWildcard());
            matching.removeIf(declaration -> endsHere(declaration)
                    && declaration.path().getLast().isWildcard()
                    && declaration.type() != FieldType.ATTACHMENT
                    && ExportedToken.of(value) != null);
            if (isNamed) {
                matching.removeIf(declaration ->
                        endsHere(declaration) && declaration.path().getLast().isWildcard());
            }
            return matching;
        }

        private boolean endsHere(Declaration declaration) {
            return declaration.path().size() == path.size();
        }

        /** Returns the stored map of a list, which an export without the schema has already. */
        private Value storedList(Value value) {
            if (value instanceof Value.Array array) {
                for (Value element : array.elements()) {
                    if (element instanceof Value.Struct object
                            && !(object.get("_id") instanceof Value.Text)
                            && !AttachmentToken.is(object)) {
                        throw failure("has an object without a string _id, which a LIST needs");
                    }
                }
                try {
                    return StoredList.mapOf(new Path(path), array);
                } catch (IbidException invalid) {
                    throw failure("is invalid. " + invalid.getMessage());
                }
            }
            if (value instanceof Value.Struct || value.equals(Value.NULL)) {
                return value;
            }
            throw failure("is " + Warnings.shorten(Json.write(value), 60) + ", but the declared LIST needs an array");
        }

        private Value convertField(Value given, List<Declaration> matching) {
            if (matching.stream().noneMatch(each -> endsHere(each) && each.isList())) {
                return convertStored(given, matching);
            }
            Value stored = convertStored(storedList(given), matching);
            if (!(updatesDocuments && given instanceof Value.Array array && fitsDeclarations(array, matching))) {
                return stored;
            }
            // A map would be merged into the list that exists, beside the elements that the array should replace.
            addType(TypedDocument.Type.LIST);
            return StoredList.of((Value.Struct) stored).toArray(element -> element.toValue());
        }

        /** A statement that declares fields of elements accepts only objects, whereas {@code --declare} skips the others. */
        private boolean fitsDeclarations(Value.Array list, List<Declaration> matching) {
            return matching.stream().allMatch(this::endsHere)
                    || list.elements().stream()
                                    .map(element -> element instanceof Value.Struct)
                                    .distinct()
                                    .count()
                            <= 1;
        }

        private Value convertStored(Value value, List<Declaration> matching) {
            FieldType declared = declaredType(matching);
            if (value.equals(Value.NULL)) {
                return value;
            }
            ExportedToken token = ExportedToken.of(value);
            if (token != null && (declared == null || declared == FieldType.ATTACHMENT)) {
                return convertAttachment(value, token, declared != null);
            }
            if (declared != null) {
                requireFit(declared, value);
                if (declared != FieldType.REGISTER || value instanceof Value.Struct) {
                    addType(declared);
                }
            }
            if (value instanceof Value.Struct map && declared != FieldType.REGISTER) {
                return convertMap(
                        map, matching.stream().filter(each -> !endsHere(each)).toList());
            }
            if (containsToken(value)) {
                warn("has a token inside an array or a register, where it is no attachment and gets no content;"
                        + " move it into a field of a map");
            }
            return value;
        }

        /** Returns the type that is declared for the current field itself, or null. */
        private @Nullable FieldType declaredType(List<Declaration> matching) {
            Declaration own =
                    matching.stream().filter(this::endsHere).findFirst().orElse(null);
            if (own == null) {
                return null;
            }
            for (Declaration other : matching) {
                if (own.type() != (endsHere(other) ? other.type() : FieldType.MAP)) {
                    throw CommandFailure.usage("--declare has " + Warnings.quote(own.toString()) + " and "
                            + Warnings.quote(other.toString()) + ", which contradict each other");
                }
                if (endsHere(other)) {
                    unused.remove(other);
                }
            }
            return own.type();
        }

        private void requireFit(FieldType type, Value value) {
            boolean isNumber = value instanceof Value.Int || value instanceof Value.Float;
            String hint = value instanceof Value.Text ? " (in a table, --types reads numbers and JSON)" : "";
            String needed = switch (type) {
                case REGISTER -> null;
                case MAP -> value instanceof Value.Struct ? null : "an object";
                case COUNTER -> isInteger(value) ? null : "an integer" + (isNumber ? ", unlike a PN_COUNTER" : "");
                case PN_COUNTER -> isNumber ? null : "a number";
                case ATTACHMENT -> "a token with id, len and metadata";
            };
            if (needed != null) {
                throw failure("is " + Warnings.shorten(Json.write(value), 60) + ", but the declared " + type + " needs "
                        + needed + hint);
            }
        }

        private static boolean isInteger(Value value) {
            return value instanceof Value.Int
                    || (value instanceof Value.Float(double number)
                            && number == Math.rint(number)
                            && Math.abs(number) < 0x1p63);
        }

        private Value convertAttachment(Value value, ExportedToken token, boolean isDeclared) {
            if (attachments != null) {
                addType(FieldType.ATTACHMENT);
                try {
                    return attachments.read(token, document.line(), consumer);
                } catch (IOException unusable) {
                    throw failure("needs the attachment " + unusable.getMessage());
                }
            }
            String remedy = "; ibid import --attachments FOLDER reads it from a file named by the id";
            if (isDeclared) {
                throw failure("lacks the content of the attachment " + token.id() + remedy);
            }
            warn("has an attachment's token, whose content is not imported" + remedy);
            return value;
        }

        private static boolean containsToken(Value value) {
            return switch (value) {
                case Value.Array(List<Value> elements) -> elements.stream().anyMatch(Conversion::containsToken);
                case Value.Struct object ->
                    ExportedToken.of(object) != null
                            || IntStream.range(0, object.size()).anyMatch(i -> containsToken(object.value(i)));
                default -> false;
            };
        }

        private void warn(String problem) {
            warnings.add(problem, () -> file.at(document.line(), field() + " " + problem));
        }

        private void addType(FieldType type) {
            addType(TypedDocument.Type.valueOf(type.name()));
        }

        private void addType(TypedDocument.Type type) {
            types.add(new TypedPath(path.stream().<Value>map(Value::of).toList(), type));
        }

        private String field() {
            return "the field " + Warnings.quote(String.join(".", path));
        }

        private CommandFailure failure(String problem) {
            return file.failure(document.line(), field() + " " + problem);
        }
    }
}
