# The container image of the manager, for those who build with a container runtime. `make release` builds the same image
# without one.
FROM --platform=$BUILDPLATFORM docker.io/library/golang:1.27 AS build
WORKDIR /src
COPY go.mod go.sum go.work ./
COPY api/go.mod api/go.sum api/
RUN go mod download
COPY api api
COPY cmd cmd
COPY internal internal
ARG TARGETOS TARGETARCH
# What `drover version` prints: --build-arg VERSION=v1.0.0 --build-arg COMMIT="$(git rev-parse HEAD)".
ARG VERSION COMMIT
RUN CGO_ENABLED=0 GOOS=$TARGETOS GOARCH=$TARGETARCH \
    go build -trimpath -buildvcs=false -o /out/manager -ldflags="-s -w -buildid= \
    -X github.com/drover-project/drover/internal/buildinfo.version=$VERSION \
    -X github.com/drover-project/drover/internal/buildinfo.commit=$COMMIT" ./cmd/drover

# Nothing but the program: no shell, no package manager, no files to write to. The program contains the public
# certificate authorities.
FROM scratch
COPY LICENSE /LICENSE
COPY --from=build /out/manager /manager
WORKDIR /
USER 65532:65532
ENTRYPOINT ["/manager"]
