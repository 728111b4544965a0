package io.ringfence.entity.internal;

import io.ringfence.api.internal.values.ValueText;

/**
 * A command whose client needs the state right after it. If the decision has no change that a watch
 * would deliver, its reply is {@link EntityReply.Unchanged}: a later read might find another state.
 */
public record Awaited(Object value) implements ValueText.Wrapper {}
