package carts;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.entity.Entity;

/** The kind that replaces {@link OldCart}. It has the same state, events and event handler. */
public final class NewCart implements Entity<Cart, Cart.Change, Cart.Event, Cart> {
    @Override
    public String name() {
        return "cart";
    }

    @Override
    public String key(Cart.Change change) {
        return change.cart();
    }

    @Override
    public Cart empty() {
        return Cart.EMPTY;
    }

    @Override
    public Decision<Cart.Event, Cart> decide(Cart cart, Context context, Cart.Change change) {
        return Decision.persistAllThenReply(cart.decide(change), (Cart after) -> after);
    }

    @Override
    public Cart apply(Cart cart, Cart.Event event) {
        return cart.apply(event);
    }
}
