package io.ibid.core.store.check;

import io.ibid.core.value.Value;

/** Takes what a salvage has to tell an operator. The store itself lists the losses in {@code system:losses}. */
public interface SalvageReport {
    /** For a device, which has no operator. */
    SalvageReport NONE = new SalvageReport() {
        @Override
        public void loss(String sentence) {}

        @Override
        public void rescued(int collectionNumber, String collection, Value.Struct document) {}
    };

    /** One sentence about something that was dropped or is outdated. */
    void loss(String sentence);

    /** The fields of a dropped document, as far as they can be read without its causal history. */
    void rescued(int collectionNumber, String collection, Value.Struct document);
}
