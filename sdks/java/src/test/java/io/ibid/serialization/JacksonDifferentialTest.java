package io.ibid.serialization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.databind.util.RawValue;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.json.JSONArray;
import org.json.JSONObject;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares what the SDK stores with what Jackson and other libraries write, in each position of a value. */
@Tag("slow")
@SuppressWarnings({"JavaUtilDate", "ArrayRecordComponent"}) // applications have both
class JacksonDifferentialTest {
    private static final Instant AT = Instant.parse("2026-03-15T10:30:45Z");
    private static final LocalDate DAY = LocalDate.of(2026, 3, 15);
    private static final String JSON =
            "{\"a\":[1,2.5,10.0,\"x\",true,null,[],{}],\"big\":9007199254740993,\"none\":null,\"o\":{\"k\":\"é\"}}";
    private static final ObjectMapper JACKSON = jackson().build();

    private static Ditto ditto;

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    @JsonSubTypes(@JsonSubTypes.Type(value = Dog.class, name = "dog"))
    interface Animal {}

    /** Its fields sort before and after the type id. */
    record Dog(int age, String voice) implements Animal {}

    record Kennel(Animal first, List<Animal> all, Map<String, Animal> byName, Optional<Animal> guest) {}

    record Untyped(@JsonTypeInfo(use = JsonTypeInfo.Id.NONE) Object animal) {}

    enum Fuel {
        @JsonProperty("ev")
        ELECTRIC,
        DIESEL
    }

    enum Size {
        LARGE;

        @JsonValue
        int litres() {
            return 5;
        }
    }

    record Cents(@JsonValue long amount) {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Cents {}
    }

    record Reminder(
            Optional<String> due,
            OptionalInt repeats,
            OptionalLong owner,
            OptionalDouble weight,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> note) {}

    record Keys(
            Map<Integer, String> numbers, Map<Fuel, Long> fuels, Map<UUID, Boolean> ids, Map<LocalDate, String> days) {}

    record Invoice(
            @JsonSerialize(using = ToStringSerializer.class) BigDecimal total,
            @JsonFormat(pattern = "dd.MM.yyyy") LocalDate dueDay,

            @JsonFormat(pattern = "yyyy-MM-dd HH:mm:ss", timezone = "Asia/Tokyo")
            Instant sentAt) {}

    record Raw(@JsonRawValue String json) {}

    record Box<T>(T content) {}

    record Trees(JsonNode two, tools.jackson.databind.JsonNode three, JsonObject gson, JSONObject android) {}

    record Counts(
            byte tiny,
            Short small,
            int usual,
            Long large,
            BigInteger huge,
            int[] array,
            List<Integer> list,
            OptionalInt optional,
            Cents cents,
            Animal animal,
            Object untyped) {}

    /** A bean that is also iterable. */
    record Order(String id, List<String> lines) implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return lines.iterator();
        }
    }

    static final class Csv extends ArrayList<String> {
        private static final long serialVersionUID = 1L;

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Csv(Object text) {
            super(List.of(text.toString().split(",", -1)));
        }

        @JsonValue
        String text() {
            return String.join(",", this);
        }
    }

    static final class Tags implements Iterable<String> {
        public boolean isEmpty() {
            return false;
        }

        @Override
        public Iterator<String> iterator() {
            return List.of("a").iterator();
        }
    }

    record Newer(
            @tools.jackson.databind.annotation.JsonSerialize(
                    using = tools.jackson.databind.ser.std.ToStringSerializer.class)
            long id) {}

    @BeforeAll
    static void open(@TempDir Path folder) {
        ditto = DittoFactory.create(
                new DittoConfig.Builder("shop").persistenceDirectory(folder).build());
    }

    @AfterEach
    void restoreTheMapper() {
        DittoJackson.configure(null);
    }

    @AfterAll
    static void close() {
        ditto.close();
    }

    private static JsonMapper.Builder jackson() {
        return JsonMapper.builder().addModules(new Jdk8Module(), new JavaTimeModule());
    }

    /** Each is in a box, because JUnit would spread an array. */
    static Stream<Box<?>> usualValues() {
        Dog dog = new Dog(3, "woof");
        return Stream.<Object>of(
                        "text",
                        'c',
                        Long.MIN_VALUE,
                        0.1,
                        new BigDecimal("19.99"),
                        BigInteger.TEN,
                        new UUID(1, 2),
                        URI.create("https://example.com/a"),
                        new Date(7),
                        new char[] {'a', 'b'},
                        new int[] {1, 2},
                        Fuel.ELECTRIC,
                        Fuel.DIESEL,
                        Size.LARGE,
                        new Cents(250),
                        new Csv("a,b"),
                        new Order("o1", List.of("soup")),
                        dog,
                        new Animal[] {dog},
                        new Kennel(dog, List.of(dog), Map.of("rex", dog), Optional.of(dog)),
                        new Reminder(
                                Optional.of("friday"),
                                OptionalInt.of(1),
                                OptionalLong.of(2),
                                OptionalDouble.of(0.5),
                                Optional.of("call")),
                        emptyReminder(),
                        new Keys(
                                Map.of(1, "a"),
                                Map.of(Fuel.ELECTRIC, 2L),
                                Map.of(new UUID(1, 2), true),
                                Map.of(DAY, "b")),
                        new Invoice(new BigDecimal("12345678901234567.89"), DAY, AT))
                .map(Box::new);
    }

    private static Reminder emptyReminder() {
        return new Reminder(
                Optional.empty(), OptionalInt.empty(), OptionalLong.empty(), OptionalDouble.empty(), Optional.empty());
    }

    @ParameterizedTest
    @MethodSource("usualValues")
    void a_value_round_trips_in_the_form_of_jackson(Box<?> box) throws IOException {
        Object value = box.content();
        assertThat(storedEverywhere(value, JACKSON.writeValueAsString(value)).as(value.getClass()))
                .usingRecursiveComparison()
                .isEqualTo(value);
    }

    @Test
    void a_value_that_its_class_alone_cannot_read_is_stored_as_jackson_writes_it() throws IOException {
        for (Object value : List.of(
                Map.of(1, "a", 2.5, "b", true, "c", Fuel.ELECTRIC, "d", DAY, "e"),
                Optional.of(Fuel.ELECTRIC),
                Optional.empty(),
                Set.of(1),
                Path.of("/a/b"),
                new AtomicLong(3),
                new Untyped(new Dog(3, "woof")),
                new Raw(JSON),
                new RawValue(JSON))) {
            storedEverywhere(value, JACKSON.writeValueAsString(value));
        }
    }

    @Test
    void a_tree_round_trips_in_the_form_of_its_library() throws Exception {
        JsonNode two = JACKSON.readTree(JSON);
        var three = tools.jackson.databind.json.JsonMapper.shared().readTree(JSON);
        JsonElement gson = JsonParser.parseString(JSON);
        JSONObject android = new JSONObject(JSON);
        List<Object> trees = new ArrayList<>(List.of(two, two.get("a"), three, three.get("a"), gson, android));
        two.get("a").forEach(trees::add);
        three.get("a").forEach(trees::add);
        gson.getAsJsonObject().getAsJsonArray("a").forEach(trees::add);
        trees.add(android.getJSONArray("a"));
        trees.add(JSONObject.NULL);
        trees.add(DittoJsonSerializable.fromJsonString(JSON));
        trees.add(gson.getAsJsonObject().get("big").getAsNumber());
        trees.add(JACKSON.reader(
                        DeserializationFeature.USE_BIG_INTEGER_FOR_INTS,
                        DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                .readTree("[1,0.25]"));
        for (Object tree : trees) {
            storedEverywhere(tree, tree.toString());
        }

        Trees all = new Trees(two, three, gson.getAsJsonObject(), android);
        Trees read = DittoCborSerializable.from(all).as(Trees.class);
        assertThat(DittoCborSerializable.from(read)).isEqualTo(DittoCborSerializable.from(all));
        assertThat(read.gson()).isEqualTo(gson);
        assertThat(read.three()).isEqualTo(three);
        assertThatThrownBy(() -> json("{}").as(JSONArray.class)).hasMessageContaining("no JSONArray");
    }

    @Test
    void the_settings_of_the_application_apply_once_in_every_position() throws IOException {
        Consumer<JsonMapper.Builder> settings =
                mapper -> mapper.propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                        .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                        .addModule(new SimpleModule()
                                .addSerializer(Long.class, ToStringSerializer.instance)
                                .addSerializer(BigDecimal.class, ToStringSerializer.instance));
        JsonMapper.Builder oracle = jackson();
        settings.accept(oracle);
        DittoJackson.configure(settings.andThen(mapper -> mapper.addModule(new JavaTimeModule())));
        for (Object value :
                List.of(7L, 7, new BigDecimal("0.10"), new Date(7), AT, new Invoice(BigDecimal.ONE, DAY, AT))) {
            assertThat(storedEverywhere(value, oracle.build().writeValueAsString(value))
                            .as(value.getClass()))
                    .isEqualTo(value);
        }
        assertThat(json("[7]").as(Object.class)).isEqualTo(List.of(7L));
    }

    @Test
    void these_differences_from_jackson_are_deliberate() {
        // Instants have a fixed width, and a float keeps its exact value.
        storedEverywhere(AT, "\"2026-03-15T10:30:45.000Z\"");
        storedEverywhere(0.1f, "0.10000000149011612");
        // Jackson writes bytes in Base64.
        assertThat(DittoCborSerializable.from(new Box<>(new byte[] {1}))
                        .asDictionary()
                        .get("content")
                        .asByteString())
                .containsExactly(1);
        // Jackson leaves out this type id, and writes {"empty":false} for these tags.
        storedEverywhere(
                new Box<>(Map.of(1, List.of(new Dog(3, "woof")))),
                "{\"content\":{\"1\":[{\"type\":\"dog\",\"age\":3,\"voice\":\"woof\"}]}}");
        storedEverywhere(new Tags(), "[\"a\"]");
    }

    @Test
    void a_value_that_would_lose_its_content_is_rejected_with_its_path() {
        Map<Object, Object> cycle = new HashMap<>();
        cycle.put(1, Collections.unmodifiableList(List.of(cycle)));
        List<Object> values = List.of(
                new Object(),
                new BitSet(),
                Stream.of(1),
                IntStream.of(1),
                Optional.of(Stream.of(1)),
                CompletableFuture.completedFuture(1),
                Map.of(new Tags(), 1),
                Map.of(1, "a", "1", "b"),
                Collections.singletonMap(null, 1),
                new RawValue("{"),
                new RawValue("1 2"),
                JsonParser.parseString("9223372036854775808"));
        for (Object value : values) {
            assertRejected(Map.of("content", value), "d.content");
            assertRejected(new Box<>(value), "d.content");
        }
        assertRejected(cycle, "d");
    }

    private static void assertRejected(Object document, String path) {
        assertThatThrownBy(
                        () -> ditto.store.execute("SELECT :d AS d", Map.of("d", document)),
                        "%s",
                        path.equals("d") ? path : document)
                .isInstanceOfSatisfying(
                        DittoException.class, e -> assertThat(e.getCode()).isEqualTo("query/arguments-invalid"))
                .hasMessageContaining("in the field " + path);
    }

    @Test
    void a_serializer_of_jackson_3_applies_wherever_the_value_stands() {
        storedEverywhere(new Newer(1), "{\"id\":\"1\"}");
    }

    @Test
    void an_empty_optional_clears_its_field() {
        String upsert = "INSERT INTO reminders DOCUMENTS (:d) ON ID CONFLICT DO UPDATE";
        ditto.store.execute(upsert, Map.of("d", Map.of("_id", 1, "due", Optional.of("friday"))));
        ditto.store.execute(upsert, Map.of("d", Map.of("_id", 1, "due", Optional.empty())));
        assertThat(ditto.store
                        .execute("SELECT * FROM reminders")
                        .getItems()
                        .getFirst()
                        .as(Reminder.class))
                .isEqualTo(emptyReminder());
    }

    @Test
    void an_optional_number_obeys_the_annotations_of_its_field() {
        record Account(
                @JsonFormat(shape = JsonFormat.Shape.STRING) OptionalLong id,
                @JsonInclude(JsonInclude.Include.NON_ABSENT) OptionalInt limit) {}
        Account account = new Account(OptionalLong.of(7), OptionalInt.empty());
        assertThat(storedEverywhere(account, "{\"id\":\"7\"}").as(Account.class))
                .isEqualTo(account);
    }

    @Test
    void null_and_a_missing_field_read_as_an_empty_optional_of_any_content() {
        record Notes(Optional<JsonNode> cleared, Optional<JsonNode> missing) {}
        assertThat(json("{\"cleared\":null}").as(Notes.class)).isEqualTo(new Notes(Optional.empty(), Optional.empty()));
    }

    @Test
    void an_app_that_registers_the_module_for_optionals_gets_its_rules() {
        DittoJackson.configure(mapper -> mapper.addModule(new Jdk8Module()));
        assertThat(DittoCborSerializable.from(new Box<>(Stream.of(1)))).isEqualTo(json("{\"content\":[1]}"));
    }

    @Test
    void a_float_reads_into_an_integer_type_only_if_exact() {
        Map<String, String> shapes = Map.of(
                "tiny",
                "#",
                "small",
                "#",
                "usual",
                "#",
                "large",
                "#",
                "huge",
                "#",
                "array",
                "[1,#]",
                "list",
                "[#]",
                "optional",
                "#",
                "cents",
                "#",
                "animal",
                "{\"age\":#,\"type\":\"dog\"}");
        shapes.forEach((field, shape) -> {
            String document = "{\"untyped\":10.0,\"" + field + "\":" + shape + "}";
            assertThat(json(document.replace("#", "10.0")).as(Counts.class))
                    .usingRecursiveComparison()
                    .isEqualTo(json(document.replace("#", "10")).as(Counts.class));
            for (String number : field.equals("huge") ? List.of("10.5") : List.of("10.5", "9.223372036854775808e18")) {
                assertThatThrownBy(() -> json(document.replace("#", number)).as(Counts.class), document)
                        .isInstanceOf(DittoException.ValidationException.class)
                        .hasMessageContaining(field);
            }
        });
        assertThat(json("{\"untyped\":10.0}").as(Counts.class).untyped()).isEqualTo(10.0);
    }

    @Test
    void a_number_is_a_time_only_as_the_milliseconds_of_a_date() {
        assertThat(json("1773570645000").as(Instant.class)).isEqualTo(AT);
        assertThatThrownBy(() -> json("1773570645.0").as(Instant.class)).hasMessageContaining("no Instant");
        for (Class<?> type : List.of(LocalDate.class, LocalDateTime.class, Duration.class)) {
            assertThatThrownBy(() -> json("20527").as(type)).hasMessageContaining("no " + type.getSimpleName());
        }
    }

    @Test
    void a_field_with_a_pattern_also_reads_iso_text() {
        assertThat(json("{\"dueDay\":\"2026-03-15\",\"sentAt\":\"2026-03-15T10:30:45.000Z\"}")
                        .as(Invoice.class))
                .isEqualTo(new Invoice(null, DAY, AT));
    }

    private static DittoCborSerializable json(String text) {
        return DittoCborSerializable.fromJsonString(text);
    }

    /** Stores the value in each position, finds it by its value, and returns it as it is stored. */
    private static DittoCborSerializable storedEverywhere(Object value, String expectedJson) {
        DittoCborSerializable expected = json(expectedJson);
        String id = UUID.randomUUID().toString();
        Map<String, Object> document = Map.of(
                "_id",
                id,
                "entry",
                value,
                "list",
                List.of(value),
                "bean",
                new Box<>(value),
                "beanList",
                new Box<>(List.of(value)));
        ditto.store.execute("INSERT INTO things DOCUMENTS (:d)", Map.of("d", document));
        String equal = expected instanceof DittoCborSerializable.NullValue ? " IS NULL" : " = :v";
        var rows = ditto.store
                .execute(
                        "SELECT :v AS bare, entry, list[0] AS item, bean.content AS property,"
                                + " beanList.content[0] AS propertyItem FROM things WHERE _id = :id AND entry" + equal
                                + " AND bean.content" + equal,
                        Map.of("id", id, "v", value))
                .getItems();
        assertThat(rows).as(expectedJson).hasSize(1);
        DittoCborSerializable.Dictionary row = rows.getFirst().getValue();
        for (String position : List.of("bare", "entry", "item", "property", "propertyItem")) {
            assertThat(row.containsKey(position)).as(position).isTrue();
            assertThat(row.get(position)).as(position).isEqualTo(expected);
        }
        assertThat(DittoCborSerializable.from(value)).isEqualTo(expected);
        assertThat(DittoJsonSerializable.of(Map.of("metadata", value)))
                .isEqualTo(DittoJsonSerializable.fromJsonString("{\"metadata\":" + expectedJson + "}"));
        if (expected instanceof DittoCborSerializable.Dictionary fields) {
            Map<String, Object> whole = new HashMap<>(ditto.store
                    .execute("INSERT INTO things DOCUMENTS (:d) RETURNING *", Map.of("d", value))
                    .getItems()
                    .getFirst()
                    .getValue());
            whole.remove("_id");
            assertThat(whole).isEqualTo(new HashMap<>(fields));
        }
        return row.get("entry");
    }
}
