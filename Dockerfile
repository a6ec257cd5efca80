# Runs the ordinary build on Debian, for any machine with Docker or Podman. See docs/how-to/install.md.
#
#   docker build -t hedgerow .                                  the agent's image
#   docker build --target packages --output dist/packages .     all packages
#   docker build --target checkout -t hedgerow-checkout .       an image for `npm run demo` and `npm test`

ARG BASE=node:26-bookworm-slim

FROM $BASE AS tools
RUN apt-get update && apt-get install -y --no-install-recommends \
    ca-certificates curl gcc git iproute2 libc6-dev make procps xz-utils
WORKDIR /hedgerow

FROM tools AS checkout
# A container's root cannot mount, so the tests that need root would fail instead of being skipped.
RUN useradd --create-home builder && chown builder .
COPY --chown=builder . .
USER builder
# Some tests ask git for the list of files.
RUN git init --quiet

FROM tools AS build
# QuickJS takes minutes to compile. Its own layer outlasts changes to the other sources.
COPY scripts/setup scripts/setup
COPY scripts/plugin scripts/plugin
RUN node -e "import('./scripts/plugin/quickjs.mjs').then(({ findQuickJs }) => findQuickJs())"
COPY . .
RUN npm run build

FROM build AS pack
ARG PACKAGE_OPTIONS
ARG SOURCE_DATE_EPOCH
RUN npm run package -- $PACKAGE_OPTIONS

FROM scratch AS packages
COPY --from=pack /hedgerow/dist/packages /

FROM build AS unpack
RUN npm run package -- --only oci --compression 0 \
    && mkdir /layout /image \
    && tar -xf dist/packages/*.oci.tar -C /layout \
    && tar -xf "/layout/$(node -p "require('/layout/manifest.json')[0].Layers[0]")" -C /image

# The same files and settings as the image of scripts/package/formats/image.ts.
FROM scratch AS image
COPY --from=unpack /image /
ENV PATH=/usr/bin:/bin container=oci
LABEL org.opencontainers.image.title=hedgerow org.opencontainers.image.licenses=Apache-2.0
ENTRYPOINT ["/usr/bin/hedgerow"]
CMD ["agent"]
