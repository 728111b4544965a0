package io.ringfence.client;

import io.ringfence.internal.client.Request;
import io.ringfence.internal.client.Result;
import java.time.Duration;

/** Sends requests to the group. */
interface Sender {
    /** Waits for the outcome, roughly up to the timeout. */
    Result send(Request request, Duration within);
}
