FROM node:26-slim
# A new Docker volume takes its owner from this folder.
RUN mkdir /data && chown 1000:1000 /data
COPY . /app
USER 1000:1000
CMD ["node", "/app/main.ts"]
