/// The admission policies and Pod Security.
final class PolicyComponents: ServerExtension {
  init(_ context: ServerContext, access: AccessComponents) throws {}
}
