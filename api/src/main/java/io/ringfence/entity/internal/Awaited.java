package io.ringfence.entity.internal;

import io.ringfence.api.internal.values.ValueText;

/**
 * A command whose client needs the state right after it. If the decision has no change that a watch
 * would deliver, its reply is that {@link EntityReply.State}: a later read might find another.
 */
public record Awaited(Object value) implements ValueText.Wrapper {}
