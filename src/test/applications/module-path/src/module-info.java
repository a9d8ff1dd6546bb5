module application {
  requires sampo.grpc;
}
