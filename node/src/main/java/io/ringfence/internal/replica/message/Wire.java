package io.ringfence.internal.replica.message;

/** A message between nodes. {@link WireSerializer} has a format for each. */
sealed interface Wire
        permits LeaderMessage.Answered,
                LeaderMessage.Batch,
                LeaderMessage.NothingFollows,
                LeaderMessage.Request,
                ReplicaMessage.Deliver,
                ReplicaMessage.DeliverChunk,
                RouterMessage.ServingChanged,
                RouterMessage.Settled,
                RouterMessage.SettledAll,
                UnreachableReport,
                StatusMessage.Report,
                StatusMessage.Reported,
                LeaderManagerMessage.YieldLeadership,
                LeaderManagerMessage.TakeOver,
                LeaderManagerMessage.Transfer,
                LeaderManagerMessage.Transferred {}
