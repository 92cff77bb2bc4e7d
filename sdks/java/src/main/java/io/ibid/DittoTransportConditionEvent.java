package io.ibid;

/** Reports that the condition of a transport has changed. */
public record DittoTransportConditionEvent(DittoConditionSource source, DittoTransportCondition condition) {}
