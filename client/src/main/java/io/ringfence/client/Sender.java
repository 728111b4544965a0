package io.ringfence.client;

import java.time.Duration;

/** Sends requests to the group. */
interface Sender {
    /** Waits for the outcome, roughly up to the timeout. */
    Outcome<Response> send(Request request, Duration within);
}
