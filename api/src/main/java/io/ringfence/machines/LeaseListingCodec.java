package io.ringfence.machines;

import io.ringfence.machines.LeaseListing.Item;

/** {@link ListLeases} and its reply as Protocol Buffers: {@code leases.proto}. */
final class LeaseListingCodec {
    private LeaseListingCodec() {}

    static LeasesProto.ListLeases message(ListLeases query) {
        return LeasesProto.ListLeases.newBuilder()
                .setPrefix(query.prefix())
                .setAfter(query.after())
                .setLimit(query.limit())
                .build();
    }

    static ListLeases query(LeasesProto.ListLeases in) {
        return new ListLeases(in.getPrefix(), in.getAfter(), in.getLimit());
    }

    static LeasesProto.Listing message(LeaseListing listing) {
        LeasesProto.Listing.Builder out = LeasesProto.Listing.newBuilder();
        out.setMore(listing.more());
        for (Item item : listing.items()) {
            out.addItemsBuilder()
                    .setName(item.name())
                    .setHolder(item.holder())
                    .setToken(LeaseCodec.token(item.token()))
                    .setExpiresInMillis(item.expiresInMillis());
        }
        return out.build();
    }

    static LeaseListing reply(LeasesProto.Listing in) {
        return new LeaseListing(
                in.getItemsList().stream().map(LeaseListingCodec::item).toList(), in.getMore());
    }

    private static Item item(LeasesProto.Item in) {
        return new Item(
                in.getName(),
                in.getHolder(),
                LeaseCodec.token(in.getToken()),
                in.getExpiresInMillis());
    }
}
