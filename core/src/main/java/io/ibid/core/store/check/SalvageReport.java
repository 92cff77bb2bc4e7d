package io.ibid.core.store.check;

import io.ibid.core.value.Value;

/** Takes what a salvage has to tell. */
public interface SalvageReport {

    /** One sentence about something that was dropped or is outdated. */
    void loss(String sentence);

    /** The fields of a dropped document, as far as they can be read without its causal history. */
    void rescued(int collectionNumber, String collection, Value.Struct document);
}
