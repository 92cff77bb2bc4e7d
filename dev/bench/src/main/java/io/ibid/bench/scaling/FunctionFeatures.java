package io.ibid.bench.scaling;

import static io.ibid.bench.scaling.StatementFeature.linear;

import java.util.stream.Stream;

/** A call of each function. A name with a colon is a large value of the {@link Dataset}. */
final class FunctionFeatures {
    /** Each is called once with large fields, and for many rows with the same values as arguments. */
    private static final String OF_LARGE_VALUES = """
            array_append(:numbers, 1); array_avg(:numbers); array_concat(:numbers, :others); array_contains(:numbers, -1)
            array_contains_all(:numbers, :numbers); array_contains_any(:numbers, :ids); array_contains_null(:numbers)
            array_count(:numbers); array_delete(:elements, 'e1'); array_distinct(:elements); array_except(:numbers, :others)
            array_flatten([:numbers, :others], 1); array_insert(:numbers, 1, 2); array_intersect(:numbers, :others)
            array_length(:numbers); array_max(:numbers); array_min(:numbers); array_move(:elements, 'e1', NULL)
            array_position(:numbers, -1); array_prepend(0, :numbers); array_put(:numbers, -1); array_range(0, :size)
            array_remove(:numbers, 1); array_replace(:numbers, 1, 2); array_reverse(:numbers); array_sort(:numbers)
            array_sum(:numbers); array_union(:numbers, :others); array_update(:elements, 'e1', {'n': 0})
            base64_decode(:base64); byte_length(:words); cast(:words, 'binary'); char_length(:words); character_length(:words)
            coalesce(NULL, :numbers); concat(:words, :words); contains(:words, :json); decode(:numbers, :others, 1, 2)
            date_range(0, :size, 'ms', 1); deserialize_json(:json); ends_with(:words, :words); greatest(:numbers, :numbers)
            ifmissing(:numbers, 1); ifmissingornull(:numbers, 1); ifnull(:numbers, 1); is_boolean(:words); is_number(:words)
            is_string(:words); ismissing(:numbers); ismissingornull(:numbers); isnull(:numbers); joinstr('-', :ids)
            json_type(:object); least(:numbers, :numbers); lower(:words); lpad('7', :size, '0'); ltrim(:words, :words)
            match(:words, 'word1 tea'); missingif(:numbers, :others); nullif(:numbers, :numbers); nvl(:numbers, 1)
            object_concat(:object, :object); object_keys(:object); object_length(:object); object_put(:object, 'a', 1)
            object_remove(:object, 'o1'); object_rename(:object, 'o1', 'a'); object_set(:object, 'a', 1); object_size(:object)
            object_unset(:object, 'o1'); object_values(:object); plain_query(:words); pos(:words, 'tea')
            rank(:words, 'word1'); regexp_like(:words, 'w.*x'); repeat('ab', :size); replace(:words, 'word', 'w')
            reverse(:words); rpad('7', :size, '0'); rtrim(:words, :words); serialize_json(:elements); split(:words, ' ')
            starts_with(:words, :words); substr(:words, :size); title(:words); `trim`(:words, :words); type(:object)
            upper(:words)""";

    /** Each is called for many rows with a small field, and if it can with a large argument. */
    private static final String OF_ROWS = """
            abs(n); array_contains(:numbers, n); array_contains_all(:ids, tags); array_contains_all(tags, :ids)
            array_contains_any(tags, :ids); array_contains_any(:ids, tags); array_except(tags, :ids)
            array_intersect(tags, :ids); array_intersect(:ids, tags); array_position(:numbers, n); ceil(n); clock('')
            coalesce(n, :numbers); conflicts(o); contains(name, :words); date_add(at, 'day', 1, '', 'Europe/Rome')
            date_cast(at); date_diff(at, :date, 'day'); date_format(at, 'YYYY-MM-DD'); date_part(at, 'weekday')
            date_sub(at, 'day', 1); date_trunc(at, 'day'); decode(tags, :ids, 1, 2); duration_cast(cast(n, 'string') || 's')
            duration_format(n); ends_with(:words, name); field_types(o); floor(n); greatest(tags, :ids); ltrim(name, :words)
            may_write('orders', _id); merge_state(o); nullif(tags, :ids); pi(); pos(name, :words); power(n, 2)
            regexp_like(name, '^w.*a$'); removed_edits(o); replace(name, :words, ''); request_info(); round(n, -1)
            round_even(n, -1); rtrim(name, :words); siblings(n); sign(n); split(name, :words); sqrt(n)
            starts_with(:words, name); subscribed(o); substr(:words, k, 5); `trim`(name, :words); trunc(n, -1); tz_offset(at)""";

    /** Each reads the stored form of one large document. */
    private static final String OF_DOCUMENTS = "conflicts(w); field_types(w); merge_state(w); removed_edits(w)";

    private FunctionFeatures() {}

    static Stream<StatementFeature> all() {
        return Stream.of(
                        calls(OF_LARGE_VALUES).map(call -> ofOneDocument(call.replaceAll(":(\\w+)", "w.$1"))),
                        calls(OF_DOCUMENTS).map(FunctionFeatures::ofOneDocument),
                        calls(OF_LARGE_VALUES).map(FunctionFeatures::ofEachRow),
                        calls(OF_ROWS).map(FunctionFeatures::ofEachRow))
                .flatMap(features -> features);
    }

    private static Stream<String> calls(String text) {
        return Stream.of(text.split("; |\n"));
    }

    private static StatementFeature ofOneDocument(String call) {
        return linear("function/" + call, "SELECT " + call + " FROM wide w");
    }

    /** The condition depends on the row, so that the planner cannot test it once. */
    private static StatementFeature ofEachRow(String call) {
        return linear("function/" + call, "SELECT COUNT(*) FROM orders o WHERE n < 0 OR " + call + " IS NOT MISSING");
    }
}
