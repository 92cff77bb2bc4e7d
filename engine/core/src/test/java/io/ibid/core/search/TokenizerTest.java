package io.ibid.core.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TokenizerTest {

    static String words(String text) {
        List<String> words = new ArrayList<>();
        Tokenizer tokenizer = new Tokenizer();
        for (tokenizer.reset(text); tokenizer.next(); ) {
            words.add(tokenizer.word());
        }
        return String.join(" ", words);
    }

    private static void check(String text, String expected) {
        assertThat(words(text)).as(text).isEqualTo(expected);
    }

    @Test
    void words_are_runs_of_letters_and_digits() {
        check(" T-shirt, 2XL; don't_stop @`[{/:\u0010", "t shirt 2xl don t stop");
        check("l’eau lʼeau Cola™ tea🍵time ❤️", "l eau l eau cola tea time");
        check("a" + (char) 0xd83c + "b" + (char) 0xdf75, "a b");
        check("soft\u00adhyphen zero\u200bwidth", "softhyphen zero width");
        check("", "");
    }

    @Test
    void case_and_accents_are_dropped() {
        check("Crème BRÛLÉE cre\u0300me \u0301", "creme brulee creme");
        check("Straße STRAẞE Æble Œuf Smørrebrød Łódź Þórð", "strasse strasse aeble oeuf smorrebrod lodz thord");
        check("İstanbul ISPARTA ılık Phở Đà Nẵng", "istanbul isparta ilik pho da nang");
        check("ΟΔΟΣ οδός Ёлка", "οδοσ οδοσ елка");
        check("שָׁלוֹם مُحَمَّد أحمـد", "שלום محمد احمد");
    }

    @Test
    void other_forms_of_a_character_are_folded() {
        check("ﬁne ＴＥＡ１２ m² 𝐁𝐨𝐥𝐝 ١٢٣ 500㎖ 1½", "fine tea12 m2 bold 123 500ml 1 1 2");
        check("ｶﾞｽ", words("ガス"));
        check("㌔g", "き ろ g");
    }

    @Test
    void vowel_signs_and_voicing_stay() {
        check("किताब कातिब", "किताब कातिब");
        check("かが", "か か\u3099");
        check("ปูป่า", "ปู ป่ า");
    }

    @Test
    void each_letter_of_a_script_without_spaces_is_a_word() {
        check("iPhone15手机2台、ラーメンé𠮷", "iphone15 手 机 2 台 ら ー め ん e 𠮷");
    }

    @Test
    void jamo_are_composed() {
        check("한국 \u1112\u1161\u11ab\u1100\u116e\u11a8 하\u11ab", "한국 한국 한");
    }

    @Test
    void a_word_is_cut_at_64_bytes_between_characters() {
        check("a".repeat(64) + " b", "a".repeat(64) + " b");
        check("a".repeat(65) + " b", "a".repeat(64) + " b");
        check("a".repeat(62) + "жa", "a".repeat(62) + "ж");
        check("a".repeat(63) + "жa", "a".repeat(63));
        check("a" + "\u1112\u1161\u11ab".repeat(30), "a" + "한".repeat(21));
    }
}
