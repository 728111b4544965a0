package io.ringfence.benchmarks.ringfence;

import io.ringfence.api.GroupClient;

/** Like {@link RingfenceEventsPeer}, but all writes use one session, like those of a host. */
public final class RingfenceSessionsPeer extends RingfenceEventsPeer {
    @Override
    <C, R> MemberClient.Writer<C, R> writer(GroupClient<C, R> group) {
        return group.session()::submit;
    }
}
