package io.ibid.core.store.check;

import io.ibid.core.value.Value;

/** Receives a salvage's report to an operator. The store itself lists the losses in {@code system:losses}. */
public interface SalvageReport {
    /** Discards the report, for a device, which has no operator. */
    SalvageReport NONE = new SalvageReport() {
        @Override
        public void loss(String sentence) {}

        @Override
        public void rescued(int collectionNumber, String collection, Value.Struct document) {}
    };

    /** Reports, in one sentence, data that was dropped or is outdated. */
    void loss(String sentence);

    /** Reports the fields of a dropped document, as far as they can be read without its causal history. */
    void rescued(int collectionNumber, String collection, Value.Struct document);
}
