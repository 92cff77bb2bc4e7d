package io.ibid.transfer.json;

import static io.ibid.transfer.file.TransferThreshold.IMPORT_SURVEYED_MEMBERS;

import com.fasterxml.jackson.core.JsonToken;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.transfer.file.InputFile;
import io.ibid.transfer.file.Warnings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the records in a file that is one object: an API's response, a CouchDB dump, GeoJSON, or records under their
 * ids. It makes one pass over that object and keeps only names. If the object could also be a document, it is imported
 * as one, with a warning. An instance is used once.
 */
final class RecordSearch {
    /** A list with one of these names holds the records, whatever other members are beside it. */
    private static final Set<String> RECORD_LISTS =
            Set.of("data", "rows", "records", "results", "docs", "documents", "features", "hits");

    /**
     * Matches the members that describe a response. A list of any name holds the records if only such members are
     * beside it.
     */
    private static final Pattern METADATA = Pattern.compile(
            "(?i)(total|page|per_?page|next|prev|has_?|meta|mutated|[_@$]).*"
                    + "|.*(count|cursor|version|token)|(generated|exported).*|(query)?type|(transaction|commit|request)_?id"
                    + "|offset|limit|skip|size|links|paging|pagination|status|code|ok|success|errors?|warnings|message|kind|object|url");

    /** A list with one of these names gives the column names for rows that are arrays. */
    private static final Set<String> COLUMN_LISTS = Set.of("columns", "fields", "header", "headers");

    private static final int DEPTH_MAX = 3;

    private final JsonTokens tokens;
    private final List<RecordList> lists = new ArrayList<>();
    private final List<String> members = new ArrayList<>();
    /** The member names of each nested object that contains one of the lists. */
    private final Map<RecordPath, Set<String>> nestedMembers = new HashMap<>();

    /** The lists of arrays, and the names of their cells. Only members of the top-level object count. */
    private final List<RecordPath> tables = new ArrayList<>();

    private final List<String> columns = new ArrayList<>();

    private boolean areAllObjects = true;
    /** The names that all members of the top-level object have in common; null before the first member. */
    private @Nullable Set<String> sharedNames;

    /**
     * Where the records are.
     *
     * @param columns the field name for each cell of records that are arrays; empty if the records are objects
     */
    record Records(RecordPath path, List<String> columns) {
        static Records at(RecordPath path) {
            return new Records(path, List.of());
        }
    }

    /**
     * A list that may hold the records.
     *
     * @param firstNames the member names of the list's first element; empty for an empty list
     */
    private record RecordList(RecordPath path, Set<String> firstNames) {
        String name() {
            return path.steps().getLast();
        }

        /** Returns the path of the records. CouchDB wraps each document in another object. */
        RecordPath records() {
            return firstNames.containsAll(List.of("id", "key", "doc")) ? path.then("doc") : path;
        }
    }

    private RecordSearch(JsonTokens tokens) {
        this.tokens = tokens;
    }

    static Records find(InputFile file, Warnings warnings) {
        if (file.name().isJsonLines()) {
            return Records.at(RecordPath.TOP);
        }
        try (JsonTokens tokens = new JsonTokens(file, warnings)) {
            RecordSearch search = new RecordSearch(tokens);
            return search.surveyLoneObject() ? search.choose(file, warnings) : Records.at(RecordPath.TOP);
        }
    }

    /**
     * Scans the top-level object. Returns false as soon as the file proves not to be a single object without
     * {@code _id}.
     */
    private boolean surveyLoneObject() {
        if (tokens.next() != JsonToken.START_OBJECT) {
            return false;
        }
        for (String name = tokens.nextMember(); name != null; name = tokens.nextMember()) {
            if (name.equals("_id")) {
                return false;
            }
            if (IMPORT_SURVEYED_MEMBERS.isReachedBy(members.size())) {
                tokens.skip();
                continue;
            }
            members.add(name);
            areAllObjects &= tokens.isAt(JsonToken.START_OBJECT);
            Set<String> names = survey(RecordPath.TOP.then(name));
            if (sharedNames == null) {
                sharedNames = names;
            } else {
                sharedNames.retainAll(names);
            }
        }
        return tokens.next() == null;
    }

    /**
     * Scans the current value, and records the lists of objects in it. Returns the member names if the value is an
     * object.
     */
    private Set<String> survey(RecordPath path) {
        if (tokens.isAt(JsonToken.START_OBJECT)) {
            return surveyObject(path.steps().size() < DEPTH_MAX ? path : null);
        }
        if (tokens.isAt(JsonToken.START_ARRAY)) {
            surveyList(path);
        }
        return new HashSet<>();
    }

    /**
     * Scans an object, and returns its member names.
     *
     * @param path null to ignore the lists inside the object
     */
    private Set<String> surveyObject(@Nullable RecordPath path) {
        Set<String> names = new LinkedHashSet<>();
        int listsBefore = lists.size();
        for (String name = tokens.nextMember(); name != null; name = tokens.nextMember()) {
            boolean isSurveyed = !IMPORT_SURVEYED_MEMBERS.isReachedBy(names.size()) && names.add(name);
            if (isSurveyed && path != null) {
                survey(path.then(name));
            } else {
                tokens.skip();
            }
        }
        if (path != null && lists.size() > listsBefore) {
            nestedMembers.put(path, new LinkedHashSet<>(names));
        }
        return names;
    }

    private void surveyList(RecordPath path) {
        String name = path.steps().getLast();
        JsonToken first = tokens.next();
        boolean isEmptyResult = first == JsonToken.END_ARRAY && (name.equals("items") || RECORD_LISTS.contains(name));
        boolean isBelowLimit = !IMPORT_SURVEYED_MEMBERS.isReachedBy(lists.size());
        if (isBelowLimit && (first == JsonToken.START_OBJECT || isEmptyResult)) {
            lists.add(new RecordList(path, isEmptyResult ? Set.of() : surveyObject(null)));
        }
        boolean isTopLevel = path.steps().size() == 1;
        if (isTopLevel && first == JsonToken.START_ARRAY) {
            tables.add(path);
        }
        boolean namesColumns = isTopLevel && COLUMN_LISTS.contains(name) && columns.isEmpty();
        for (JsonToken token = first; token != JsonToken.END_ARRAY; token = tokens.next()) {
            if (namesColumns
                    && token != null
                    && token.isScalarValue()
                    && !IMPORT_SURVEYED_MEMBERS.isReachedBy(columns.size())) {
                Value column = tokens.record();
                columns.add(column instanceof Value.Text(String text) ? text : Json.write(column));
            }

            tokens.skip();
        }
    }

    private Records choose(InputFile file, Warnings warnings) {
        String oneObject = file.name() + " is one object";
        String remedy = "; --records . imports the object as one document";
        boolean areAllSimilar = sharedNames != null && !sharedNames.isEmpty();
        if (areAllSimilar && members.size() > 1) {
            warnings.add(oneObject + ", whose members are imported as documents, with their names as ids" + remedy);
            return Records.at(RecordPath.TOP.then(RecordPath.EVERY_MEMBER));
        }
        if (tables.size() == 1 && !columns.isEmpty() && Set.copyOf(columns).size() == columns.size()) {
            warnings.add(oneObject + ", and only its table under " + tables.getFirst() + " is imported" + remedy);
            return new Records(tables.getFirst(), columns);
        }
        List<RecordList> wrapped = lists.stream().filter(this::holdsTheRecords).toList();
        if (wrapped.size() == 1) {
            RecordPath records = wrapped.getFirst().records();
            List<String> others = membersBeside(wrapped.getFirst().path());
            if (!others.isEmpty()) {
                warnings.add(oneObject + "; the records under " + records + " are imported, without "
                        + Warnings.shorten(String.join(", ", others), 200) + remedy);
            }
            return Records.at(records);
        }
        if (!lists.isEmpty() || (areAllObjects && !members.isEmpty())) {
            String path = lists.isEmpty() ? "'*'" : lists.getFirst().records().toString();
            warnings.add(oneObject
                    + ", and is imported as one document; to import records inside it, name their path, such as --records "
                    + path);
        } else if (!tables.isEmpty()) {
            warnings.add(oneObject + ", and is imported as one document; the rows under " + tables.getFirst()
                    + " would need a list \"columns\" of distinct names");
        }
        return Records.at(RecordPath.TOP);
    }

    private boolean holdsTheRecords(RecordList list) {
        boolean isAmongMetadata = membersBeside(list.path()).stream().allMatch(METADATA.asMatchPredicate());
        boolean isOnlyListThere = lists.stream()
                        .filter(other -> other.path()
                                .steps()
                                .getFirst()
                                .equals(list.path().steps().getFirst()))
                        .count()
                == 1;
        return !members.contains("id")
                && isOnlyListThere
                && (isAmongMetadata
                        || (RECORD_LISTS.contains(list.name())
                                && !list.firstNames().isEmpty()));
    }

    /** Returns the members that an import of the list at this path omits, on every level above the list. */
    private List<String> membersBeside(RecordPath path) {
        List<String> others = new ArrayList<>();
        RecordPath parent = RecordPath.TOP;
        for (String step : path.steps()) {
            Collection<String> names =
                    parent.equals(RecordPath.TOP) ? members : Objects.requireNonNull(nestedMembers.get(parent));
            names.stream().filter(name -> !name.equals(step)).forEach(others::add);
            parent = parent.then(step);
        }
        return others;
    }
}
