package dev.vez.lua.vm;

/** The binary arithmetic operators. */
enum ArithmeticOperator {
  ADD("__add") {
    @Override
    double apply(double left, double right) {
      return left + right;
    }
  },
  SUB("__sub") {
    @Override
    double apply(double left, double right) {
      return left - right;
    }
  },
  MUL("__mul") {
    @Override
    double apply(double left, double right) {
      return left * right;
    }
  },
  DIV("__div") {
    @Override
    double apply(double left, double right) {
      return left / right;
    }
  },
  MOD("__mod") {
    // Same as left - floor(left / right) * right, but without its rounding errors. The result has
    // the sign of the divisor.
    @Override
    double apply(double left, double right) {
      if (Double.isInfinite(right)) {
        return Double.NaN; // as the formula yields; later versions of Lua differ
      }
      double rest = left % right;
      if (rest == 0) {
        return 0; // never -0.0
      }
      return rest < 0 != right < 0 ? rest + right : rest;
    }
  },
  POW("__pow") {
    @Override
    double apply(double left, double right) {
      return Math.pow(left, right);
    }
  };

  // A string changes only its cached hash.
  @SuppressWarnings("ImmutableEnumChecker")
  private final StringValue event;

  ArithmeticOperator(String event) {
    this.event = StringValue.disclosable(event);
  }

  abstract double apply(double left, double right);

  StringValue event() {
    return event;
  }
}
