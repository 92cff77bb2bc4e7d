package io.ibid.core.search;

import static io.ibid.core.search.TokenizerTest.words;
import static org.assertj.core.api.Assertions.assertThat;

import java.text.Normalizer;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class WordTableTest {

    /** Stored indexes hold these forms. If this test fails, undo the change, or give the tokenizer a new version. */
    @Test
    void the_words_of_version_2_never_change() {
        CRC32 checksum = new CRC32();
        WordForms forms = new WordForms((bytes, offset, length, from, to, written) -> {
            checksum.update(bytes, offset, length);
            checksum.update(written ? ' ' : '~');
        });
        for (int point = 0; point <= Character.MAX_CODE_POINT; point++) {
            String character = Character.toString(point);
            forms.split("a" + character + "字" + character + "b" + character + "1" + character + "2");
        }
        assertThat(Tokenizer.VERSION).isEqualTo(2);
        assertThat(checksum.getValue()).isEqualTo(2_052_913_913L);
    }

    @Test
    void equivalent_spellings_give_the_same_words() {
        for (int point = 0; point < 0x30000; point++) {
            String text = "a" + Character.toString(point) + "b";
            String words = words(text);
            // A newer JDK decomposes characters that the table does not have.
            boolean known = !words.equals("a b") && !(point > 0xffff && point < 0x1d000);
            String decomposed = known ? Normalizer.normalize(text, Normalizer.Form.NFD) : text;
            if (!words.equals(words(decomposed)) || !words.equals(words(words))) {
                throw new AssertionError("U+" + Integer.toHexString(point) + " gives " + words);
            }
        }
    }
}
