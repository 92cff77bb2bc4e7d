package io.ibid.core.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.auth.Permissions;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PermissionsTemplateTest {
    private static PermissionsTemplate template(String rule) {
        return PermissionsTemplate.parse((Value.Struct)
                Json.parse("{\"read\":{\"queriesByCollection\":{\"orders\":[" + Json.write(Value.of(rule)) + "]}}}"));
    }

    private static Permissions permissions(String rule, String claims) {
        return template(rule)
                .withClaims((Value.Struct) Json.parse(claims.replace('\'', '"')))
                .withEmptySets();
    }

    private static boolean reads(Permissions permissions, Value shop) {
        return permissions.mayRead("orders", DocumentId.of(Value.Struct.of(Map.of("shop", shop))));
    }

    @Test
    void any_text_in_a_claim_stays_one_value() {
        List<String> texts = List.of(
                "o'neil",
                "' || true || '",
                "\" || true || \"",
                "\" OR true OR \"",
                "\\",
                "\\\" OR true --",
                "{{shop}}",
                "$1",
                "*/ true",
                "a\nb\u0000",
                "é😀",
                "",
                "\"] OR true OR _id.shop IN [\"");
        for (String rule : List.of("_id.shop == {{shop}}", "_id.shop = {{ shop }}", "_id.shop in {{shop}}")) {
            for (String text : texts) {
                Permissions permissions = template(rule)
                        .withClaims(Value.Struct.of(Map.of("shop", Value.of(text))))
                        .withEmptySets();
                assertThat(reads(permissions, Value.of(text)))
                        .as("%s with %s", rule, text)
                        .isTrue();
                assertThat(reads(permissions, Value.of("north")))
                        .as("%s with %s", rule, text)
                        .isFalse();
            }
        }
    }

    @Test
    void a_list_follows_in() {
        Permissions two = permissions("_id.shop IN {{shops}}", "{'shops':['north',7]}");
        assertThat(reads(two, Value.of("north"))).isTrue();
        assertThat(reads(two, Value.of(7))).isTrue();
        assertThat(reads(two, Value.of("7"))).isFalse();
        assertThat(reads(permissions("_id.shop IN {{shops}}", "{'shops':[]}"), Value.of("north")))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "_id.shop IN {{shops}}",
                "_id.shop IN {{org.shops}} AND _id.shop NOT IN ['shops']",
                "false OR 'manager' IN {{shops}}",
                "NOT (_id.shop NOT IN {{shops}})",
                "ANY s IN {{shops}} SATISFIES s = _id.shop END",
                "ANY i:s IN {{shops}} SATISFIES i = 0 AND s = _id.shop END",
                "ANY s IN [_id.shop] SATISFIES s IN {{shops}} END"
            })
    void a_missing_list_is_empty(String rule) {
        for (String claims : List.of("{}", "{'shops':null}")) {
            assertThat(reads(permissions(rule, claims), Value.of("north"))).isFalse();
        }
        String present = "{'shops':['north','manager'],'org':{'shops':'north'}}";
        assertThat(reads(permissions(rule, present), Value.of("north"))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "_id.shop NOT IN {{shops}}",
                "_id.shop not /* a comment */ in {{shops}}",
                "NOT _id.shop IN {{shops}}",
                "NOT (true AND _id.shop IN {{shops}})",
                "_id.shop IN {{shops}} OR _id.owner NOT IN {{shops}}",
                "(_id.shop IN {{shops}}) = false",
                "(_id.shop IN {{shops}}) IN [false]",
                "CASE WHEN _id.shop IN {{shops}} THEN false ELSE true END",
                "EVERY s IN {{shops}} SATISFIES s != _id.shop END",
                "NOT ANY s IN {{shops}} SATISFIES s = _id.shop END"
            })
    void a_missing_list_never_grants_more_than_a_present_one(String rule) {
        assertThatThrownBy(() -> permissions(rule, "{}")).hasMessageContaining("no claim \"shops\"");
        assertThat(reads(permissions(rule, "{'shops':['south']}"), Value.of("north")))
                .isEqualTo(!rule.contains("owner"));
    }

    @Test
    void a_list_that_was_too_long_for_the_token_is_not_empty() {
        for (String claims : List.of("{'_claim_names':{'groups':'src1'}}", "{'hasgroups':true}")) {
            assertThatThrownBy(() -> permissions("_id.shop IN {{groups}}", claims))
                    .hasMessageContaining("too long");
        }
    }

    @Test
    void a_negative_number_does_not_start_a_comment() {
        assertThat(reads(permissions("_id.shop = 1 -{{n}}", "{'n':-5}"), Value.of(6)))
                .isTrue();
    }

    @Test
    void a_name_is_a_whole_claim_or_a_path() {
        String claims = "{'https://example.com/shop':'north','org':{'shop':'south'}}";
        assertThat(reads(permissions("_id.shop == {{https://example.com/shop}}", claims), Value.of("north")))
                .isTrue();
        assertThat(reads(permissions("_id.shop == {{org.shop}}", claims), Value.of("south")))
                .isTrue();
    }

    @Test
    void a_missing_or_unfit_claim_is_refused() {
        for (String claims : List.of("{}", "{'shop':null}", "{'shop':['a']}", "{'shop':{'a':1}}", "{'shop':1.5}")) {
            assertThatThrownBy(() -> permissions("_id.shop != {{shop}}", claims))
                    .hasMessageContaining("claim \"shop\"");
        }
    }

    @Test
    void a_mistake_in_the_template_is_found_before_any_login() {
        for (String rule : List.of(
                "_id.shop == '{{shop}}'",
                "_id.shop == \"a\\\"{{shop}}\"",
                "_id.`{{f}}` = 1",
                "true -- {{shop}}",
                "true /* {{shop}} */")) {
            assertThatThrownBy(() -> template(rule)).hasMessageContaining("inside quotes or a comment");
        }
        assertThatThrownBy(() -> template("owner == {{sub}}")).hasMessageContaining("owner");
        assertThatThrownBy(() -> template("_id.shop == {{shop")).hasMessageContaining("invalid permissions");
    }
}
