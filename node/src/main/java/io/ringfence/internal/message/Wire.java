package io.ringfence.internal.message;

/** A message between nodes. {@link WireSerializer} has a format for each. */
sealed interface Wire
        permits LeaderMessage.Acknowledge,
                LeaderMessage.Activate,
                LeaderMessage.Answered,
                LeaderMessage.Batch,
                LeaderMessage.ChangeMembers,
                LeaderMessage.Confirm,
                LeaderMessage.OpenSession,
                LeaderMessage.TakeSnapshot,
                LeaderMessage.NothingFollows,
                LeaderMessage.Promote,
                LeaderMessage.Query,
                LeaderMessage.StepDown,
                LeaderMessage.Submit,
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
