package io.ibid.postgres.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.http.Fields;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Parses requests, which contacts no host. */
class ConnectorSettingsTest {
    private static final Value.Struct REQUEST = (Value.Struct) Json.parse("""
            {"name": "shop", "postgres": "postgresql://ibid@db.example/shop", "password": "hunter2",
             "tables": ["Orders", "sales.\\"Stock.2\\"", "products"], "readOnly": ["products"]}""");

    private static ConnectorSettings with(String field, String json) {
        return ConnectorSettings.parse(new Fields(REQUEST.with(field, Json.parse(json))));
    }

    @Test
    void names_follow_the_rules_of_sql_and_the_description_has_no_secret() {
        ConnectorSettings settings = with("counters", "[\"orders.Total\"]");
        assertThat(settings.collections()).containsExactly("orders", "Stock.2", "products");
        assertThat(settings.collections()).filteredOn(settings::isReadOnly).containsExactly("products");
        assertThat(settings.tables().getFirst().counters()).containsExactly("total");
        assertThat(settings.hostAndPort()).isEqualTo("db.example:5432");
        assertThat(Json.write(settings.describe())).contains("db.example").doesNotContain("hunter2");
        assertThat(with("postgres", "\"postgres://a%40b@[::1]:65535/x?sslmode=require\""))
                .returns("[::1]:65535", ConnectorSettings::hostAndPort)
                .returns("a@b", ConnectorSettings::user);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            postgres | "postgresql://ibid:hunter2@db.example/shop"                 | must not contain the password
            postgres | "postgresql://ibid@db.example/shop?password=hunter2"        | the only parameter
            postgres | "postgresql://ibid@db.example/shop?sslmode=require&sslkey=k" | the only parameter
            postgres | "postgresql://ibid@db.example/shop?sslrootcert=/hunter2"    | --postgres-ca
            postgres | "postgresql://ibid@db.example/shop?pgbouncer=true"          | direct address
            postgres | "postgresql://ibid@db.example/shop?ssl=true&ssl=true"       | twice
            postgres | "postgresql://ibid@db.example/shop?channel_binding=hunter2" | must match
            postgres | "postgresql://ibid@db.example/shop?sslmode=disable&channel_binding=require" | needs TLS
            postgres | "postgresql://ibid@db.example/shop?sslmode=require&sslrootcert=system" | verify-full
            postgres | "postgresql://ibid@a.example,b.example/shop"                | must have the form
            postgres | "postgresql://db.example/shop"                              | must have the form
            postgres | "postgresql://ibid@db.example:65536/shop"                   | above 65535
            postgres | "postgresql://ibid%00@db.example/shop"                      | NUL
            postgres | "postgresql://ibid@db.example/%z"                           | hexadecimal
            ca       | "hunter2"                                                   | PEM
            name     | "Shop"                                                      | lower-case
            tables   | ["a.b.c"]                                                   | SCHEMA.TABLE
            tables   | ["a."]                                                      | empty part
            tables   | ["\\"a"]                                                    | open quote
            tables   | ["a.t", "b.t"]                                              | the same collection
            tables   | ["connector_rejections"]                                    | reserved
            tables   | ["__t"]                                                     | reserved
            tables   | ["ibid.positions"]                                          | reserved
            counters | ["other.n"]                                                 | TABLE.COLUMN
            counters | ["sales.orders.n"]                                          | TABLE.COLUMN
            """)
    void a_bad_request_is_rejected_without_its_secret(String field, String json, String cause) {
        assertThatThrownBy(() -> with(field, json))
                .isInstanceOf(IbidException.class)
                .hasMessageContaining(cause)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void the_number_of_tables_and_the_length_of_names_are_limited() {
        List<String> tables = IntStream.range(0, TableChoice.TABLES_MAX)
                .mapToObj(i -> "t" + i)
                .toList();
        assertThat(TableChoice.parse(tables, List.of(), List.of())).hasSize(TableChoice.TABLES_MAX);
        assertThatThrownBy(() -> TableChoice.parse(tables, List.of("more"), List.of()))
                .hasMessageContaining("1 to 256");
        assertThat(TableName.parse("a".repeat(63)).table()).hasSize(63);
        assertThatThrownBy(() -> TableName.parse("a".repeat(64))).hasMessageContaining("63 bytes");
    }

    @ParameterizedTest
    @CsvSource({
        "db.example/shop, ?sslmode=verify-full",
        "10.0.0.7/shop?ssl=true, &sslmode=verify-full",
        "127.0.0.1.example/shop, ?sslmode=verify-full",
        "db.example/shop?sslmode=prefer, ''",
        "localhost/shop, ''",
        "127.0.0.1:5433/shop, ''",
        "[::1]/shop, ''"
    })
    void a_new_address_beyond_loopback_verifies_the_server_by_default(String place, String added) {
        String url = "postgresql://ibid@" + place;
        Address address = new Address(new Fields(Value.Struct.EMPTY.with("postgres", Value.of(url))));
        assertThat(address.urlWithSafeDefault()).isEqualTo(url + added);
    }
}
