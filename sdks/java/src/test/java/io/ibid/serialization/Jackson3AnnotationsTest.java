package io.ibid.serialization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.sdk.PlainValues;
import io.ibid.peer.sdk.UserObjects;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.EnumNamingStrategies;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.PropertyNamingStrategies.NamingBase;
import tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.EnumNaming;
import tools.jackson.databind.annotation.JsonAppend;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonNaming;
import tools.jackson.databind.annotation.JsonPOJOBuilder;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.annotation.JsonTypeIdResolver;
import tools.jackson.databind.annotation.JsonValueInstantiator;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.ext.javatime.deser.LocalDateDeserializer;
import tools.jackson.databind.ext.javatime.ser.LocalDateSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.TypeIdResolver;
import tools.jackson.databind.ser.std.ToStringSerializer;
import tools.jackson.databind.util.StdConverter;

/** Compares the SDK with Jackson 3 itself. In the JSON of these tests, ' is a double quote. */
class Jackson3AnnotationsTest {
    @Retention(RetentionPolicy.RUNTIME)
    @JacksonAnnotationsInside
    @JsonNaming(SnakeCaseStrategy.class)
    @interface Snake {}

    @JsonNaming(SnakeCaseStrategy.class)
    record Line(long unitPrice, @JsonProperty("VAT") Long taxRate) {}

    @Snake
    record Basket(List<Line> allLines, Map<String, Line> bySku, Basket nextBasket) {}

    @Snake
    record Stamped(
            String _id,
            Instant sentAt,
            @JsonSerialize(using = BytesWriter.class) int firstByte) {}

    static final class Prefixing extends NamingBase {
        private static final long serialVersionUID = 1L;

        @Override
        protected String translate(String name) {
            return "a_" + name;
        }
    }

    @JsonNaming(Prefixing.class)
    record Prefixed(long unitPrice) {}

    @JsonNaming(SnakeCaseStrategy.class)
    @com.fasterxml.jackson.databind.annotation.JsonNaming
    record Both(
            @JsonSerialize(using = ToStringSerializer.class) @com.fasterxml.jackson.databind.annotation.JsonSerialize
            long unitPrice) {}

    @Snake
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    @JsonSubTypes(@JsonSubTypes.Type(value = Card.class, name = "card"))
    interface Payment {}

    record Card(String cardHolder) implements Payment {}

    @Snake
    static final class Town {
        public String zipCode;
    }

    @Snake
    static final class Customer {
        @JsonUnwrapped(prefix = "home_")
        public Town town = new Town();

        @JsonSerialize(using = ToStringSerializer.class)
        @JsonDeserialize
        private long secretNumber;

        @JsonSerialize
        @JsonProperty("PIN")
        int pin;

        static Customer of(String zipCode, long secretNumber) {
            Customer customer = new Customer();
            customer.town.zipCode = zipCode;
            customer.secretNumber = secretNumber;
            return customer;
        }

        long secret() {
            return secretNumber;
        }
    }

    @Snake
    @JsonDeserialize(builder = Maker.class)
    static final class Built {
        public final long unitPrice;

        Built(Maker maker) {
            unitPrice = maker.price;
        }
    }

    @Snake
    @JsonPOJOBuilder(withPrefix = "", buildMethodName = "make")
    static final class Maker {
        private long price;

        public Maker unitPrice(long value) {
            price = value;
            return this;
        }

        public Built make() {
            return new Built(this);
        }
    }

    @EnumNaming(EnumNamingStrategies.KebabCaseStrategy.class)
    enum Stage {
        @JsonAlias("busy")
        IN_PROGRESS,
        @JsonProperty("ok")
        ALL_DONE
    }

    record Staged(List<Stage> stages, Map<Stage, Long> counts) {}

    @JsonSerialize(using = EurosWriter.class, keyUsing = EurosKeyWriter.class)
    @JsonDeserialize(using = EurosReader.class, keyUsing = EurosKeyReader.class)
    record Euros(long cents) {}

    static final class EurosWriter extends ValueSerializer<Euros> {
        @Override
        public void serialize(Euros value, JsonGenerator out, SerializationContext context) {
            out.writeStartObject().writeNumberProperty("amount", BigDecimal.valueOf(value.cents(), 2));
            out.writePOJOProperty("notes", List.of(true, 1, new Line(1, null)));
            out.writeName("raw").writeRawValue("[2]").writeEndObject();
        }
    }

    static final class EurosReader extends ValueDeserializer<Euros> {
        @Override
        public Euros deserialize(JsonParser in, DeserializationContext context) {
            JsonNode tree = in.readValueAsTree();
            return new Euros(
                    tree.required("amount").decimalValue().movePointRight(2).longValue());
        }
    }

    static final class EurosKeyWriter extends ValueSerializer<Euros> {
        @Override
        public void serialize(Euros value, JsonGenerator out, SerializationContext context) {
            out.writeName("c" + value.cents());
        }
    }

    static final class EurosKeyReader extends KeyDeserializer {
        @Override
        public Euros deserializeKey(String key, DeserializationContext context) {
            return new Euros(Long.parseLong(key.substring(1)));
        }
    }

    static final class BytesWriter extends ValueSerializer<Integer> {
        @Override
        public void serialize(Integer value, JsonGenerator out, SerializationContext context) {
            out.writeBinary(new byte[] {value == null ? 0 : value.byteValue()});
        }
    }

    record Prices(Euros one, Map<Euros, Euros> discounts) {}

    record Days(
            @JsonSerialize(using = LocalDateSerializer.class)
            @JsonDeserialize(using = LocalDateDeserializer.class)
            @JsonFormat(pattern = "dd.MM.yyyy")
            LocalDate first,

            @JsonSerialize(contentUsing = LocalDateSerializer.class)
            @JsonDeserialize(contentUsing = LocalDateDeserializer.class)
            @JsonFormat(pattern = "dd/MM/yyyy")
            List<LocalDate> others) {}

    static final class Joining extends StdConverter<List<String>, String> {
        @Override
        public String convert(List<String> words) {
            return String.join(",", words);
        }
    }

    static final class Splitting extends StdConverter<String, List<String>> {
        @Override
        public List<String> convert(String text) {
            return List.of(text.split(",", -1));
        }
    }

    record Tagged(
            @JsonSerialize(converter = Joining.class) @JsonDeserialize(converter = Splitting.class)
            List<String> tags,

            @JsonSerialize(contentConverter = Joining.class) @JsonDeserialize(contentConverter = Splitting.class)
            List<List<String>> rows) {}

    @JsonSerialize(using = ToStringSerializer.class)
    @JsonDeserialize(converter = SkuParser.class)
    record Sku(String code) {
        @Override
        public String toString() {
            return code;
        }
    }

    static final class SkuParser extends StdConverter<String, Sku> {
        @Override
        public Sku convert(String code) {
            return new Sku(code);
        }
    }

    record Stocked(
            Sku sku,
            Optional<Sku> spare,
            Euros[] prices,
            @JsonSerialize(using = ToStringSerializer.class) Object tag) {}

    @JsonDeserialize(converter = Trimming.class)
    record Trimmed(String text) {}

    static final class Trimming extends StdConverter<Trimmed, Trimmed> {
        @Override
        public Trimmed convert(Trimmed value) {
            return new Trimmed(value.text().strip());
        }
    }

    static final class PublicBean {
        private List<String> tags;

        @JsonSerialize(converter = Joining.class)
        public List<String> getTags() {
            return tags;
        }

        @JsonDeserialize(converter = Splitting.class)
        public void setTags(List<String> value) {
            tags = value;
        }
    }

    record Refined(
            @JsonDeserialize(as = TreeSet.class) Set<String> names,
            @JsonDeserialize(contentAs = Line.class) List<Object> lines) {}

    @JsonAppend
    @JsonValueInstantiator(ValueInstantiator.class)
    record Extended(long n) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.CUSTOM)
    @JsonTypeIdResolver(TypeIdResolver.class)
    record Resolved(long n) {}

    @AfterEach
    void restoreTheMapper() {
        DittoJackson.configure(null);
    }

    private static Value json(String text) {
        return Json.parse(text.replace('\'', '"'));
    }

    private static <T> T read(String text, Class<T> type) {
        return UserObjects.as(PlainValues.of(json(text)), type);
    }

    static Stream<Object> annotated() {
        Line line = new Line(450, 19L);
        LocalDate day = LocalDate.of(2026, 3, 14);
        PublicBean bean = new PublicBean();
        bean.setTags(List.of("a", "b"));
        return Stream.of(
                line,
                new Basket(List.of(line), Map.of("teaPot", line), new Basket(null, null, null)),
                new Prefixed(450),
                new Card("Ann"),
                Customer.of("01067", 7),
                new Maker().unitPrice(450).make(),
                new Staged(List.of(Stage.values()), Map.of(Stage.IN_PROGRESS, 1L)),
                new Euros(450),
                new Prices(null, Map.of(new Euros(450), new Euros(25))),
                new Days(day, List.of(day)),
                new Tagged(List.of("a", "b"), List.of(List.of("c", "d"))),
                new Tagged(null, null),
                bean,
                new Sku("a"),
                new Stocked(new Sku("a"), Optional.of(new Sku("b")), new Euros[] {new Euros(1)}, "c"),
                new Refined(new TreeSet<>(Set.of("a")), List.of(line)));
    }

    @ParameterizedTest
    @MethodSource("annotated")
    void an_object_round_trips_in_the_form_of_jackson_3(Object object) {
        String written = JsonMapper.shared().writeValueAsString(object);
        assertThat(PlainValues.valueOf(object)).isEqualTo(json(written));
        assertThat((Object) read(written, object.getClass()))
                .usingRecursiveComparison()
                .isEqualTo(object);
    }

    @Test
    void reading_obeys_the_deserialize_annotations() {
        assertThat(read("{'names':['a']}", Refined.class).names()).isInstanceOf(TreeSet.class);
        assertThat(read("{'text':' a '}", Trimmed.class).text()).isEqualTo("a");
    }

    @Test
    void ids_times_and_bytes_keep_their_forms() {
        assertThat(PlainValues.valueOf(new Stamped("a", Instant.EPOCH, 1)))
                .isEqualTo(PlainValues.valueOf(
                        Map.of("_id", "a", "sent_at", "1970-01-01T00:00:00.000Z", "first_byte", new byte[] {1})));
    }

    @Snake
    record Wrapper(Object theValue) {}

    static final class Link {
        public String get_id() {
            return "a";
        }

        public Locale getURL() {
            return Locale.GERMANY;
        }
    }

    @Test
    void a_class_inside_an_annotated_one_keeps_the_form_of_jackson_2() {
        assertThat(PlainValues.valueOf(new Wrapper(new Link())))
                .isEqualTo(json("{'the_value':{'_id':'a','url':'de_DE'}}"));
    }

    @Test
    void the_names_of_release_0_5_0_still_read() {
        assertThat(read("{'allLines':[{'unitPrice':450.0,'taxRate':1}]}", Basket.class)
                        .allLines())
                .containsExactly(new Line(450, null));
        assertThat(read("{'kind':'card','cardHolder':'Ann'}", Payment.class)).isEqualTo(new Card("Ann"));
        assertThat(read("{'kind':'card'}", Payment.class)).isEqualTo(new Card(null));
        assertThat(read("{'home_zipCode':'1'}", Customer.class).town.zipCode).isEqualTo("1");
        assertThat(read("{'secretNumber':7}", Customer.class).secret()).isEqualTo(7);
        assertThat(read("{'unitPrice':450}", Built.class).unitPrice).isEqualTo(450);
        assertThat(read("{'stages':['IN_PROGRESS','busy'],'counts':{'IN_PROGRESS':1}}", Staged.class))
                .isEqualTo(new Staged(List.of(Stage.IN_PROGRESS, Stage.IN_PROGRESS), Map.of(Stage.IN_PROGRESS, 1L)));

        DittoJackson.configure(mapper ->
                mapper.propertyNamingStrategy(com.fasterxml.jackson.databind.PropertyNamingStrategies.KEBAB_CASE));
        assertThat(read("{'unit-price':450}", Line.class).unitPrice()).isEqualTo(450);
    }

    @Test
    void of_both_names_that_of_the_annotation_wins_in_either_order() {
        assertThat(read("{'unitPrice':1,'unit_price':2}", Line.class).unitPrice())
                .isEqualTo(2);
        assertThat(read("{'a_unitPrice':2,'unitPrice':1}", Prefixed.class).unitPrice())
                .isEqualTo(2);
        assertThat(read("{'allLines':[],'all_lines':null}", Basket.class).allLines())
                .isNull();
    }

    @Test
    void the_values_of_release_0_5_0_still_read() {
        assertThat(read("{'one':{'cents':450}}", Prices.class).one()).isEqualTo(new Euros(450));
        assertThat(read("{'others':['2026-03-14']}", Days.class).others()).containsExactly(LocalDate.of(2026, 3, 14));
        assertThat(read("{'tags':['a'],'rows':[['b']]}", Tagged.class))
                .isEqualTo(new Tagged(List.of("a"), List.of(List.of("b"))));
        assertThatThrownBy(() -> read("{'one':{'pence':450}}", Prices.class))
                .isInstanceOf(IbidException.class)
                .hasMessageContainingAll("EurosReader", "amount", "one");
    }

    @Test
    void an_annotation_of_jackson_2_takes_precedence() {
        assertThat(PlainValues.valueOf(new Both(1))).isEqualTo(json("{'unitPrice':1}"));
    }

    @Test
    void an_unsupported_annotation_is_an_error_with_its_remedy() {
        assertRejected(() -> PlainValues.valueOf(new Extended(1)), "JsonAppend");
        assertRejected(() -> read("{}", Extended.class), "JsonValueInstantiator");
        assertRejected(() -> PlainValues.valueOf(new Resolved(1)), "JsonTypeIdResolver");
        assertRejected(() -> read("{}", Resolved.class), "JsonTypeIdResolver");
    }

    private static void assertRejected(Runnable conversion, String annotation) {
        assertThatThrownBy(conversion::run)
                .isInstanceOf(IbidException.class)
                .hasMessageContaining("add @com.fasterxml.jackson.databind.annotation." + annotation);
    }
}
