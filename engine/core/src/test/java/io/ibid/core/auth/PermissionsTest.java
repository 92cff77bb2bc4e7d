package io.ibid.core.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import io.ibid.core.query.SetCondition;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.MerkleSet;
import io.ibid.core.value.Value;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PermissionsTest {
    private static final DocumentId OF_A = DocumentId.of(Json.parse("{\"shop\":\"a\",\"n\":1}"));
    private static final DocumentId OF_B = DocumentId.of(Json.parse("{\"shop\":\"b\",\"n\":1}"));

    private static Permissions reading(String... rules) {
        Value list = new Value.Array(Arrays.stream(rules).<Value>map(Value::of).toList());
        return Permissions.parse("{\"read\":{\"queriesByCollection\":{\"orders\":" + Json.write(list) + "}}}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            _id IN :empty                                | true
            _id IN :empty AND _id IN :filled             | true
            ANY x IN :empty SATISFIES x = _id END        | true
            _id IN :filled                               | false
            _id IN :empty OR _id = 1                     | false
            _id NOT IN :empty                            | false
            EVERY x IN :empty SATISFIES x = _id END      | false
            """)
    void a_rule_needs_an_empty_set_only_if_it_holds_for_nothing(String rule, boolean needsEmptySet) {
        SetCondition condition = SetCondition.of("SELECT * FROM orders WHERE " + rule)
                .with(set -> set.equals("filled") ? MerkleSet.of(List.of(Value.of(1))) : MerkleSet.EMPTY);
        assertThat(condition.needsEmptySet()).isEqualTo(needsEmptySet);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "_id.shop == 'a'",
                "_id['shop'] == \"a\" || _id.n > 5",
                "contains(['a', 'c'], _id.shop) && !(_id.n == 2)",
                "regex(_id.shop, '^a$')",
                "_id.shop = 'a' AND _id.n IN (1, 2) -- a comment",
                "_id.shop || 'x' = 'ax'",
                "ANY s IN ['a'] SATISFIES s = _id.shop END"
            })
    void a_rule_in_either_language_selects_by_id(String rule) {
        Permissions permissions = reading(rule);
        assertThat(permissions.mayRead("orders", OF_A)).isTrue();
        assertThat(permissions.mayRead("orders", OF_B)).isFalse();
        assertThat(permissions.mayRead("orders", DocumentId.of(Value.of("a")))).isFalse();
        assertThat(permissions.mayRead("other", OF_A)).isFalse();
        assertThat(permissions.mayWrite("orders", OF_A)).isFalse();
        assertThat(permissions.mayReadAll("orders")).isFalse();
    }

    @Test
    void one_rule_of_a_collection_suffices() {
        assertThat(reading("_id.shop == 'a'", "_id.shop == 'b'").mayRead("orders", OF_B))
                .isTrue();
        assertThat(reading("false", "true").mayReadAll("orders")).isTrue();
        assertThat(reading().mayReadSome("orders")).isFalse();
    }

    @Test
    void a_rule_that_fails_to_evaluate_denies() {
        assertThat(reading("NOT regexp_like('x', _id)").mayRead("orders", DocumentId.of(Value.of("("))))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '#',
            quoteCharacter = '"',
            value = {
                "owner.name == 'a' # the path owner.name",
                "_id.shop = 'a' OR shop = 'a' # the path shop",
                "`$subject` IS NOT NULL # the path $subject",
                "_id.n < clock() # clock()",
                "MATCH(_id.shop, 'north') # match() in a subscription, permission or feed",
                "_id.n = 1 OR RANK(_id.shop, 'north') > 0 # rank() in a subscription, permission or feed",
                "round(_id.n) = 1 # round() in a subscription, permission or feed",
                "_id.shop == $args.shop # _id.shop == $args.shop",
                "true LIMIT 1 # true LIMIT 1",
                "_id.shop == # read.queriesByCollection.orders"
            })
    void a_bad_rule_is_named(String rule, String expected) {
        assertThatThrownBy(() -> reading(rule))
                .hasMessageStartingWith("invalid permissions")
                .hasMessageContaining(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '#',
            value = {
                "{\"raed\":{}} # unknown field raed",
                "{\"read\":true} # read must be an object",
                "{\"write\":{\"everything\":\"true\"}} # write.everything must be true or false",
                "{\"read\":{\"queriesByCollection\":{\"a\":\"true\"}}} # must be an array",
                "{\"read\":{\"queriesByCollection\":{\"a\":[true]}}} # must hold strings",
                "{\"qlVersion\":2} # qlVersion must be",
                "{\"qlVersion\":0,\"read\":{\"queriesByCollection\":{\"a\":[\"_id IN (1)\"]}}} # the rule",
                "{\"read\":{\"qlVersion\":1,\"queriesByCollection\":{\"a\":[\"_id > 1 && true\"]}}} # the rule"
            })
    void a_bad_field_is_named(String json, String expected) {
        assertThatThrownBy(() -> Permissions.parse(json)).hasMessageContaining(expected);
    }

    @Test
    void size_and_nesting_are_limited() {
        assertThat(reading("_id == '" + "x".repeat(65_000) + "'").mayReadSome("orders"))
                .isTrue();
        assertThatThrownBy(() -> reading("_id == '" + "x".repeat(65_536) + "'"))
                .hasMessageContaining("the limit is 65536");
        assertThatThrownBy(() -> reading("(".repeat(20_000) + "true" + ")".repeat(20_000)))
                .hasMessageContaining("nested");
    }

    @Test
    void a_grant_survives_its_encoding() {
        Grant grant = new Grant("ann", reading("_id.shop == 'a'"), (Value.Struct) Json.parse("{\"r\":1}"), false, 5, 9);
        for (Grant each : List.of(grant, Grant.SERVER, Grant.UNRESTRICTED)) {
            assertThat(Grant.decode(each.encode())).isEqualTo(each);
        }
    }

    @Test
    void release_0_2_can_decode_credentials_that_name_a_provider() {
        Value.Struct shop = (Value.Struct) Json.parse("{\"shop\":\"north\"}");
        Grant grant = new Grant("ann", Permissions.ALL, shop, false, 1, 900, "sso");
        Value.Struct signed = (Value.Struct) Json.parse("{\"$provider\":\"sso\",\"shop\":\"north\"}");
        assertThat(grant.encode()).isEqualTo(new Grant("ann", Permissions.ALL, signed, false, 1, 900).encode());
        assertThat(Grant.decode(grant.encode())).isEqualTo(grant);
        assertThat(Attestation.of(grant, new byte[0]).asGrant()).isEqualTo(grant.withoutPermissions());

        byte[] encoded = Revocation.create("provider = :shop", shop, "", 1, bytes -> new byte[Signatures.BYTES])
                .encode();
        ByteReader in = new ByteReader(encoded);
        assertThat(List.of(in.text(), in.text())).containsExactly("ibid revocation 1", "false");
        assertThat(Revocation.decode(encoded).filter()).isEqualTo("provider = :shop");
        assertThat(Revocation.decode(encoded).args()).isEqualTo(shop);
    }

    @Test
    void a_revocation_matches_only_logins_before_it() {
        PeerKey device = PeerKey.of(HexFormat.of().parseHex("02" + "01".repeat(32)));
        Value.Struct clerk = (Value.Struct) Json.parse("{\"role\":\"clerk\"}");
        Revocation revocation = Revocation.decode(Revocation.create(
                        "userID = 'ann' OR identityServiceMetadata.role = :role",
                        clerk,
                        "",
                        100,
                        signed -> new byte[Signatures.BYTES])
                .encode());
        assertThat(revocation.matches(device, new Grant("ann", Permissions.ALL, Value.Struct.EMPTY, false, 100, 900)))
                .isTrue();
        assertThat(revocation.matches(device, new Grant("bob", Permissions.ALL, clerk, false, 99, 900)))
                .isTrue();
        assertThat(revocation.matches(device, new Grant("ann", Permissions.ALL, clerk, false, 101, 900)))
                .isFalse();
        assertThat(revocation.matches(device, new Grant("ann", Permissions.ALL, clerk, true, 99, 900)))
                .isFalse();
        assertThat(revocation.matches(device, new Grant("bob", Permissions.ALL, Value.Struct.EMPTY, false, 99, 900)))
                .isFalse();
        assertThatThrownBy(() -> Revocation.create("userId = 'ann'", clerk, "", 1, signed -> signed))
                .hasMessageContaining("the path userId");
    }
}
