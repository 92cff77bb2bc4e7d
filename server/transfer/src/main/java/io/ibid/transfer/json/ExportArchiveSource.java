package io.ibid.transfer.json;

import io.ibid.core.attachment.store.BlobDigest;
import io.ibid.core.query.syntax.Notation;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Value;
import io.ibid.transfer.client.Names;
import io.ibid.transfer.file.Entry;
import io.ibid.transfer.file.EntrySource;
import io.ibid.transfer.file.InputFile;
import io.ibid.transfer.file.TypedDocument;
import io.ibid.transfer.file.Warnings;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Count;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The entries of an archive that {@link ExportArchiveWriter} has written. Verifies attachments by their ids, and that the
 * archive is complete.
 */
public final class ExportArchiveSource implements EntrySource {
    private static final Pattern START = Pattern.compile("\\s*\\{\\s*\"ibid_archive\"");

    private final InputFile file;
    private final Warnings warnings;
    /** The collections to import, by their names in the archive. */
    private final Map<String, String> targets = new LinkedHashMap<>();

    /**
     * Reads the archive's header.
     *
     * @param collection null for all collections. Otherwise it selects one of several, or renames the only one
     */
    public ExportArchiveSource(InputFile file, @Nullable String collection, Warnings warnings) {
        this.file = file;
        this.warnings = warnings;
        List<String> names;
        try (JsonTokens tokens = new JsonTokens(file, warnings)) {
            names = readHeader(tokens);
        }
        if (collection == null) {
            names.forEach(name -> targets.put(name, unreserved(name)));
        } else if (names.size() == 1 || names.contains(collection)) {
            targets.put(names.size() == 1 ? names.getFirst() : collection, unreserved(collection));
        } else {
            throw CommandFailure.failure(file.name() + " has no collection " + collection + ", but " + names
                    + "; without --collection all are imported");
        }
    }

    /**
     * Renames a collection whose name is reserved now. Earlier releases stored such collections, and they must not keep
     * the others from being imported.
     */
    private String unreserved(String name) {
        if (!name.startsWith(Names.SYSTEM)) {
            return name;
        }
        String renamed = name.replaceFirst(":", "_");
        warnings.add("the collection " + name + " is imported as " + renamed
                + ", because names that begin with system: are reserved");
        return renamed;
    }

    public static boolean recognizes(InputFile file) {
        return START.matcher(file.sample()).lookingAt();
    }

    private List<String> readHeader(JsonTokens tokens) {
        Value.Struct header = nextLine(tokens);
        if (!header.get("ibid_archive").equals(Value.of(ExportArchiveWriter.VERSION))) {
            throw file.failure(
                    1,
                    "this Ibid reads archives of version " + ExportArchiveWriter.VERSION
                            + " only; use the one that wrote the file");
        }
        return elements(header.get("collections"), 1).stream()
                .map(name -> text(name, 1))
                .toList();
    }

    private Value.Struct nextLine(JsonTokens tokens) {
        if (tokens.next() == null) {
            throw CommandFailure.failure(file.name() + " is incomplete: the archive's last line is missing");
        }
        if (tokens.record() instanceof Value.Struct line) {
            return line;
        }
        throw damaged(tokens.line(), "a line is not a JSON object");
    }

    private String text(Value value, long line) {
        if (value instanceof Value.Text(String text)) {
            return text;
        }
        throw damaged(line, "a required string is missing");
    }

    private List<Value> elements(Value value, long line) {
        if (value instanceof Value.Array(List<Value> elements)) {
            return elements;
        }
        throw damaged(line, "a required array is missing");
    }

    private CommandFailure damaged(long line, @Nullable String problem) {
        return file.failure(line, "the archive is damaged: " + problem);
    }

    @Override
    public String describe() {
        return "Ibid archive, " + Count.of(targets.size(), "collection");
    }

    @Override
    public void read(Consumer<Entry> consumer) {
        try (JsonTokens tokens = new JsonTokens(file, warnings)) {
            List<String> names = readHeader(tokens);
            String collection = null;
            long documents = 0;
            Value.Struct line = nextLine(tokens);
            for (; line.indexOf("end") < 0; line = nextLine(tokens)) {
                if (line.get("collection") instanceof Value.Text(String name) && names.contains(name)) {
                    collection = name;
                } else if (collection == null) {
                    throw damaged(tokens.line(), "no collection has begun");
                } else {
                    String target = targets.get(collection);
                    readEntry(
                            tokens,
                            line,
                            target == null ? collection : target,
                            target == null ? entry -> {} : consumer);
                    documents += line.indexOf("document") < 0 ? 0 : 1;
                }
            }
            if (!line.get("documents").equals(Value.of(documents))) {
                throw damaged(
                        tokens.line(),
                        "it has " + Count.of(documents, "document") + ", and its last line gives another number");
            }
            if (tokens.next() != null) {
                throw damaged(tokens.line(), "something follows its last line");
            }
        }
    }

    private void readEntry(JsonTokens tokens, Value.Struct entry, String collection, Consumer<Entry> consumer) {
        long line = tokens.line();
        if (entry.get("document") instanceof Value.Struct fields) {
            consumer.accept(new Entry.Document(line, collection, typed(fields, entry, line), tokens.recordBytes()));
        } else if (entry.get("index") instanceof Value.Text(String name)) {
            consumer.accept(index(entry, collection, name, line));
        } else if (entry.get("attachment") instanceof Value.Text(String id)
                && entry.get("len") instanceof Value.Int(long length)
                && length >= 0) {
            Chunks content = new Chunks(tokens, length);
            consumer.accept(new Entry.Attachment(line, length, content));
            if (!content.finish().equals(AttachmentId.parse(id))) {
                throw damaged(line, "the content of the attachment " + id + " does not match its id");
            }
        } else {
            throw damaged(line, "the line has an unknown kind");
        }
    }

    private TypedDocument typed(Value.Struct fields, Value.Struct entry, long line) {
        try {
            return TypedDocument.of(fields, entry.get("types")).withMergeState(entry.get("state"));
        } catch (IllegalArgumentException mismatch) {
            throw damaged(line, mismatch.getMessage());
        }
    }

    private Entry.Index index(Value.Struct entry, String collection, String name, long line) {
        String keys = indexKeys(entry.get("fields"), line);
        Value kind = entry.get("kind");
        return switch (kind instanceof Value.Missing ? "ordered" : text(kind, line)) {
            case "ordered" -> new Entry.Index(line, collection, name, false, keys);
            case "fulltext" -> new Entry.Index(line, collection, name, true, keys);
            case "array" -> new Entry.Index(line, collection, name, false, "DISTINCT " + keys);
            default -> throw damaged(line, "the index " + name + " has the unknown kind " + text(kind, line));
        };
    }

    private String indexKeys(Value fields, long line) {
        StringJoiner keys = new StringJoiner(", ");
        for (Value field : elements(fields, line)) {
            Value.Struct key = field instanceof Value.Struct struct ? struct : Value.Struct.EMPTY;
            StringBuilder path = new StringBuilder();
            for (Value name : elements(key.get("key"), line)) {
                Notation.name(path.append(path.isEmpty() ? "" : "."), text(name, line));
            }
            keys.add(path.append(key.get("direction").equals(Value.of("desc")) ? " DESC" : ""));
        }
        return keys.toString();
    }

    /** An attachment's blob, read from the lines that follow the attachment's line. */
    private final class Chunks extends InputStream {
        private final JsonTokens tokens;
        private final BlobDigest digest = new BlobDigest();
        private ByteBuffer chunk = ByteBuffer.allocate(0);
        private long unread;

        Chunks(JsonTokens tokens, long length) {
            this.tokens = tokens;
            this.unread = length;
        }

        private void nextChunk() {
            String base64 = text(nextLine(tokens).get("chunk"), tokens.line());
            try {
                chunk = ByteBuffer.wrap(Base64.getDecoder().decode(base64));
            } catch (IllegalArgumentException noBase64) {
                throw damaged(tokens.line(), "a chunk is not Base64");
            }
            if (chunk.remaining() > unread) {
                throw damaged(tokens.line(), "an attachment is longer than its len");
            }
            digest.update(chunk.array());
            unread -= chunk.remaining();
        }

        private boolean hasMore() {
            while (!chunk.hasRemaining() && unread > 0) {
                nextChunk();
            }
            return chunk.hasRemaining();
        }

        @Override
        public int read() {
            return hasMore() ? Byte.toUnsignedInt(chunk.get()) : -1;
        }

        @Override
        public int read(byte[] target, int offset, int length) {
            if (!hasMore()) {
                return -1;
            }
            int count = Math.min(length, chunk.remaining());
            chunk.get(target, offset, count);
            return count;
        }

        /** Skips the unread rest, and returns the id of the whole blob. */
        AttachmentId finish() {
            while (unread > 0) {
                nextChunk();
            }
            return digest.finish();
        }
    }
}
